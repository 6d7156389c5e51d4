using System.Text.Json.Nodes;
using Raft.Host.Client;
using Raft.Host.Commands.Operating;
using Raft.Host.Hosting;
using Raft.Host.Rendering;
using Raft.Host.Tests.Processes;
using Raft.Programs.Configuration;
using Xunit;

namespace Raft.Host.Tests.Commands;

/// <summary>The automatic backups of <c>raft node</c>, and the commands that read them.</summary>
public sealed class BackupsCommandTests : IDisposable
{
    private const string Key = "secret-0123456789-0123456789-0123456789";

    private readonly TempFolder _data = new();
    private readonly int _port = RaftProcess.FreePorts(2);

    private string Address => _data.File("backups");

    private string Url => $"http://127.0.0.1:{_port}";

    public void Dispose() => _data.Dispose();

    [Theory]
    [InlineData("2026-01-05 14:05")]
    [InlineData("2026-01-05T14:05:00.000Z")]
    [InlineData("2026-01-05 14:05:00 utc")]
    [InlineData("2026-01-05 15:05 +01:00")]
    [InlineData("2026-01-05 9:05:00-0500")]
    public void A_time_is_UTC_unless_it_has_an_offset(string text) =>
        Assert.Equal("2026-01-05T14:05:00.000Z", BackupsText.Time(RestoreTime.Parse(text)));

    [Theory]
    [InlineData("--at", "01/05/2026 14:05", "is not a date with a time")]
    [InlineData("--at", "2026-01-05", "is not a date with a time")]
    [InlineData("--at", "2026-01-05 14:05 CST", "is not a date with a time")]
    [InlineData("--at", "2026-02-30 14:05", "is not a date with a time")]
    [InlineData("--at", "", "--at")]
    [InlineData("--at", "2999-01-05 14:05", "is in the future")]
    [InlineData("--at", "2026-01-05 14:05", "need the address of automatic backups")]
    [InlineData("--history", "0", "positive whole number")]
    public async Task A_doubtful_point_restores_nothing(string option, string value, string why)
    {
        Assert.Contains(why, await RestoreAsync(ExitCode.BadUsage, option, value), StringComparison.Ordinal);
        Assert.False(Directory.Exists(_data.File("copy")));
    }

    [Theory]
    [InlineData("RAFT_BACKUP_KEEP", "7")]
    [InlineData("RAFT_BACKUP_KEEP", "3000m")]
    [InlineData("RAFT_BACKUP_TO", "off")]
    [InlineData("RAFT_BACKUP_KEY", "secret")]
    [InlineData("RAFT_BACKUP_KEY", "")]
    [InlineData("RAFT_BACKUP_KEY", "\"\"")]
    [InlineData("RAFT_BACKUP_TO", "data/backups")]
    [InlineData("RAFT_BACKUP_TO", "s3:/secret")]
    [InlineData("RAFT_BACKUP_TO", "")]
    public void A_wrong_variable_is_named_without_its_secret(string name, string value)
    {
        var variables = Settings("n1");
        (variables["RAFT_DATA"], variables["RAFT_BACKUP_RESTORE_IF_EMPTY"], variables[name]) = ("data", "1", value);

        var why = Assert.Throws<BadVariableException>(() => NodeEnvironment.Read(variables.GetValueOrDefault)).Message;

        Assert.Contains(name, why, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", why, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-3, "3 h")]
    [InlineData(3, "in the future")]
    public void A_point_that_is_old_or_in_the_future_fails_the_check_of_its_age(int hours, string why)
    {
        var failed = Assert.Throws<CommandFailedException>(
            () => BackupsCommand.RequireAge(DateTimeOffset.UtcNow.AddHours(hours), maxAge: TimeSpan.FromHours(2)));

        Assert.Contains(why, failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task An_address_without_backups_fails_the_listing() =>
        CommandLine.ExpectAsync(ExitCode.Failed, ["backups", _data.Path]);

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_node_reports_its_backups_waits_beside_them_without_data_and_a_listed_time_restores_as_a_drill()
    {
        using var http = new HttpClient { BaseAddress = new Uri(Url) };
        await using (await InProcessNode.StartAsync(Settings("n1")))
        {
            await CommandLine.WhenServedAsync("kv", "put", "colour", "red", "--node", Url);
            var status = await Eventually.GetAsync(
                () => http.GetStringAsync("api/status"), text => JsonNode.Parse(text)!["backup"]!["oldest"] is not null);
            Assert.DoesNotContain(Key, status, StringComparison.Ordinal);
            var metrics = await http.GetStringAsync("metrics");
            Assert.All(["raft_backup_age_seconds{", "raft_backup_alarm{"], name => Assert.Contains(name, metrics));
        }

        await CommandLine.ExpectAsync(ExitCode.Failed, ["backups", Address]);
        var listed = await CommandLine.RunAsync([], ["backups", Address, "--json"], false, Settings("n1"), default);
        var time = $"{JsonNode.Parse(listed.EndedWith(ExitCode.Done).Output)!["histories"]![0]!["spans"]![0]!["to"]}";
        string[] check = ["backups", Address, "--verify", "--max-age", "2h"];
        Assert.Contains(time, await CommandLine.ExpectAsync(ExitCode.Done, check, Settings("n1")), StringComparison.Ordinal);
        var said = await RestoreAsync(ExitCode.Done, "--at", time, "--drill");
        Assert.All([time, "raft token revoke"], text => Assert.Contains(text, said, StringComparison.Ordinal));

        await using (await InProcessNode.StartAsync(Settings("lost")))
        {
            using var status = await http.GetAsync("api/status");
            Assert.Contains("RAFT_BACKUP_RESTORE_IF_EMPTY", await status.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        await using var copy = await InProcessNode.StartAsync(Settings("copy"));
        Assert.Equal("red", (await CommandLine.WhenServedAsync("kv", "get", "colour", "--node", Url)).TrimEnd());
        Assert.Contains("restore-drill.", await http.GetStringAsync("api/status"), StringComparison.Ordinal);
    }

    private Task<string> RestoreAsync(int exitCode, params string[] options) => CommandLine.ExpectAsync(
        exitCode, ["restore", Address, "--data", _data.File("copy"), "--members", "n1", .. options], Settings("copy"));

    private Dictionary<string, string> Settings(string folder) => new()
    {
        ["RAFT_NODE_ID"] = "n1",
        ["RAFT_DATA"] = _data.File(folder),
        ["RAFT_HTTP"] = $"127.0.0.1:{_port}",
        ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{_port + 1}",
        ["RAFT_BACKUP_TO"] = Address,
        ["RAFT_BACKUP_KEY"] = Key,
        ["RAFT_BACKUP_KEEP"] = "30d",
    };
}
