using System.Globalization;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Postgres;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>
/// A lost or changed event in the journal stops the node, which reports the event and leaves the journal unchanged.
/// </summary>
public class DamagedJournalTests
{
    private const string Node = "n1";
    private const int Failed = 1;
    private const long DamagedEvent = 3;

    private protected virtual IRunner Runner => InProcessRunner.Instance;

    [Theory, Trait(Lane.Name, Lane.CI)]
    [OnSqlite("UPDATE journal SET message = zeroblob(length(message)) WHERE sequence_number = 3")]
    [OnSqlite("UPDATE journal SET message = substr(message, 1, length(message) - 1) WHERE sequence_number = 3")]
    [OnSqlite("UPDATE journal SET message = (SELECT message FROM journal WHERE sequence_number = 2) WHERE sequence_number = 3")]
    [OnSqlite("UPDATE journal SET manifest = 'E9' WHERE sequence_number = 3")]
    [OnSqlite("UPDATE journal SET identifier = 4711 WHERE sequence_number = 3")]
    [OnSqlite("DELETE FROM journal WHERE sequence_number = 3")]
    public async Task Damage_stops_the_node_and_is_named_by_its_sequence_number(JournalKind kind, string damage)
    {
        using var data = new TempFolder();
        var journal = await JournalHome.CreateAsync(kind, data);
        var environment = Environment(data, journal.Environment);
        await using (await InProcessNode.StartAsync(environment))
        {
            foreach (var key in new[] { "a", "b", "c" })
                await CommandLine.WhenServedAsync("kv", "put", key, "1", "--node", environment["RAFT_HTTP"]);
        }

        Assert.Equal(1, journal.Change(damage, Node));
        var before = journal.Events(Node);
        var output = await Runner.ExpectAsync(Failed, ["node"], environment);

        Assert.Contains(
            string.Create(CultureInfo.InvariantCulture, $"damaged at sequence number {DamagedEvent}"),
            output,
            StringComparison.Ordinal);
        Assert.Equal(before, journal.Events(Node));
    }

    [Theory]
    [OnPostgres("UPDATE raft_journal SET message = decode(repeat('00', length(message)), 'hex') WHERE sequence_number = 3")]
    [OnPostgres("UPDATE raft_journal SET identifier = 4711 WHERE sequence_number = 3")]
    [OnPostgres("DELETE FROM raft_journal WHERE sequence_number = 3")]
    [Trait(Lane.Name, Lane.Soak)]
    public Task The_same_holds_on_PostgreSQL(JournalKind kind, string damage) =>
        Damage_stops_the_node_and_is_named_by_its_sequence_number(kind, damage);

    private static Dictionary<string, string> Environment(TempFolder data, Dictionary<string, string> journal)
    {
        var port = RaftProcess.FreePorts(2);
        return new(journal)
        {
            ["RAFT_NODE_ID"] = Node,
            ["RAFT_HEARTBEAT_INTERVAL"] = "20ms",
            ["RAFT_ELECTION_TIMEOUT_MIN"] = "100ms",
            ["RAFT_ELECTION_TIMEOUT_MAX"] = "200ms",
            ["RAFT_DATA"] = data.File(Node),
            ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{port}",
            ["RAFT_HTTP"] = $"127.0.0.1:{port + 1}",
        };
    }
}

/// <summary>The same with real processes.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class DamagedJournalWithProcessesTests : DamagedJournalTests
{
    private protected override IRunner Runner => ProcessRunner.Instance;
}
