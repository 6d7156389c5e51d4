using Akka.Configuration;
using Raft.Actors.Protocol;
using Raft.Host.Hosting;
using Raft.Host.Telemetry;
using Raft.Programs.Configuration;
using Xunit;

namespace Raft.Host.Tests.Hosting;

/// <summary>A variable as people type it, or as a file of variables passes it on, works or is refused with the cause.</summary>
public sealed class TypedVariablesTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly List<string> _warnings = [];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("\"/srv/n1\"")]
    [InlineData("'/srv/n1'")]
    [InlineData("/srv/n1\r")]
    [InlineData(" /srv/n1 ")]
    [InlineData("\"/srv/n1\"\r")]
    [InlineData("~/n1")]
    [InlineData("~raft/n1")]
    [InlineData("$HOME/n1")]
    [InlineData("/srv/${NODE}")]
    [InlineData("%APPDATA%\\n1")]
    [InlineData("/srv/n1 # the first")]
    public void A_folder_that_was_written_for_a_shell_is_refused(string typed) =>
        Assert.Matches("^RAFT_DATA: .* Write the whole path", RefusalOf("RAFT_DATA", typed));

    [Theory]
    [InlineData("/srv/Zoë's files (copy 2)/n1")]
    [InlineData("/srv/disk #2/~old/a$b")]
    [InlineData("C:\\PROGRA~1\\raft")]
    public void Any_other_folder_is_taken_as_it_is(string typed) => Assert.Equal(typed, Read(("RAFT_DATA", typed)).DataFolder);

    [Fact]
    public void A_folder_with_such_a_name_is_not_passed_over_for_an_empty_one()
    {
        var literal = Directory.CreateDirectory(_folder.File("n1\r")).FullName;
        File.WriteAllText(Path.Combine(literal, "node-id"), "n1\n");

        Assert.Contains("move them there first", RefusalOf("RAFT_DATA", literal), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("RAFT_NODE_ID", "'n1'\r")]
    [InlineData("RAFT_MEMBERS", "\"n1=127.0.0.1:1\"")]
    [InlineData("RAFT_BACKUP_KEY", "\"the-secret-key-of-all-the-backups\"")]
    public void A_value_in_quotes_is_refused_and_not_shown(string variable, string typed) =>
        Assert.Equal($"{variable} is in quotes, which would be part of its value. Remove them.", RefusalOf(variable, typed));

    [Fact]
    public void Other_variables_may_have_white_space_around_them_and_any_case()
    {
        var options = Read(
            ("RAFT_NODE_ID", " n1\r"),
            ("RAFT_JOIN", "on\r"),
            ("RAFT_JOURNAL", "SQLite"),
            ("RAFT_LOG_FORMAT", "TEXT"),
            ("RAFT_INSECURE", "Yes"),
            ("RAFT_HOOK_TIMEOUT", "5min"),
            ("RAFT_API_DOCS", "OFF"),
            ("RAFT_API_TITLE", "\"Orders\"\r"));

        Assert.Contains("raft.join = \"on\"\n", options.Overrides, StringComparison.Ordinal);
        Assert.Equal(
            (true, TimeSpan.FromMinutes(5), null, "\"Orders\""),
            (options.Security.AllowsInsecure, options.Hooks.Timeout, options.Api.DocsPath, options.Api.Title));
    }

    [Fact]
    public void Quotes_that_OpenTelemetry_would_read_as_part_of_a_value_are_refused() =>
        Assert.Throws<BadVariableException>(() => OtlpOptions.Read(name => name == "OTEL_TRACES_SAMPLER" ? "'always_on'" : null));

    [Fact]
    public void A_time_for_scripts_without_a_unit_is_refused() =>
        Assert.Contains(
            "or 30s for seconds",
            Assert.Throws<BadVariableException>(() => Read(("RAFT_HOOK_TIMEOUT", "30"))).Message,
            StringComparison.Ordinal);

    [Fact]
    public void A_file_may_name_the_node_and_the_members()
    {
        var options = Read("raft { node-id = n2, members = [\"n1=a:1\", \"n2=b:2\"] }", new() { ["RAFT_DATA"] = _folder.Path });

        Assert.Equal((new NodeId("n2"), "b:2"), (options.NodeId, options.Remote.Advertised.ToString()));
    }

    [Fact]
    public void The_variables_override_the_identity_in_a_file()
    {
        const string File = "raft { node-id = n2, bootstrap-expect = 3 }";

        var options = Read(File, new() { ["RAFT_NODE_ID"] = "n1", ["RAFT_MEMBERS"] = "n1=a:1" });

        var config = ConfigurationFactory.ParseString(options.Overrides).WithFallback(File);
        Assert.Equal((new NodeId("n1"), 0), (options.NodeId, config.GetInt("raft.bootstrap-expect")));
    }

    [Fact]
    public void A_name_in_a_file_does_not_rename_a_node_that_has_data()
    {
        File.WriteAllText(_folder.File("node-id"), "n1\n");

        var options = Read(
            "raft.node-id = n2", new() { ["RAFT_DATA"] = _folder.Path, ["RAFT_MEMBERS"] = "n1=a:1", ["RAFT_REMOTE"] = "a:1" });

        Assert.Null(options.NodeId);
        Assert.Contains("Ignoring raft.node-id = n2", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    private string RefusalOf(string variable, string value) =>
        Assert.Throws<BadVariableException>(() => Read((variable, value))).Message;

    private NodeOptions Read(params (string Name, string Value)[] variables)
    {
        var all = new Dictionary<string, string> { ["RAFT_NODE_ID"] = "n1", ["RAFT_MEMBERS"] = "n1=127.0.0.1:1" };
        foreach (var (name, value) in variables) all[name] = value;
        return Read("", all);
    }

    private NodeOptions Read(string file, Dictionary<string, string> variables)
    {
        variables.TryAdd("RAFT_DATA", "data");
        return NodeEnvironment.Read(
            new Variables(variables.GetValueOrDefault, _warnings.Add), ConfigurationFactory.ParseString(file));
    }
}
