using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Configuration;
using Raft.Hosting;
using Raft.ReplicatedActors.Hosting;
using Xunit;

namespace Raft.Docs.Tests;

/// <summary>docs/configure.md lists the settings of a service, and the other pages spell them as it does.</summary>
public sealed partial class SettingTests
{
    private static readonly string[] Listed =
        [.. Row().Matches(WorkingCopy.Read("docs/configure.md")).Select(row => row.Groups["key"].Value).Distinct()];

    /// <summary>Only a setting that is read is refused for its quotes, and then nothing starts.</summary>
    [Fact]
    public void A_service_reads_every_setting_that_is_listed()
    {
        Assert.NotEmpty(Listed);
        Assert.All(Listed, key => Assert.Matches($"^{key} .*quotes", RefusalOf(key, "\"1\"")));
        Assert.DoesNotContain("quotes", RefusalOf("Raft:Nothing", "\"1\""), StringComparison.Ordinal);
    }

    /// <summary>The rows of the keys of reference.conf are generated, and have their own test.</summary>
    [Fact]
    public void Every_setting_of_a_service_is_listed()
    {
        var ofActors = typeof(ReplicatedActorsOptions).GetProperties()
            .Where(option => option.PropertyType.IsValueType)
            .Select(option => $"Raft:Actors:{option.Name}");
        var others = WorkingCopy.Files(".cs")
            .Where(file => file.StartsWith("src/Raft.Akka.Hosting/Settings/", StringComparison.Ordinal))
            .SelectMany(file => Reading().Matches(WorkingCopy.Read(file)))
            .Select(call => $"Raft:{call.Groups["key"].Value}")
            .ToArray();

        Assert.Contains("Raft:Backup:Keep", others);
        Assert.Equal(["Raft:Api:CreateToken"], ofActors.Concat(others).Except(Listed));
    }

    [Fact]
    public void Every_setting_that_a_page_names_is_listed() => Problems.AssertNone(
        from page in Page.Guides
        from name in Name().Matches(WorkingCopy.Read(page.Name))
        let key = name.Value.Replace("__", ":", StringComparison.Ordinal)
        where !Listed.Any(listed => listed == key || listed.StartsWith($"{key}:", StringComparison.Ordinal))
        select $"{page.Name}: {name.Value} is not in docs/configure.md.");

    private static string RefusalOf(string key, string value)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration.AddInMemoryCollection([new(key, value)]);
        return Assert.Throws<RaftConfigurationException>(() => builder.UseRaft()).Message;
    }

    /// <summary>The first or second cell of a row.</summary>
    [GeneratedRegex(@"^(\| `raft\.[^|]+)?\| `(?<key>Raft:[\w:]+)` \|", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex("""(read\.\w+\(|Of\((read, )?)"(?<key>[A-Z][\w:]+)"[,)]""")]
    private static partial Regex Reading();

    [GeneratedRegex(@"\bRaft((:|__)[A-Z][A-Za-z]+)+")]
    private static partial Regex Name();
}
