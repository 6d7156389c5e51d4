using Akka.Hosting;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Tests.Services;
using Xunit;

namespace Raft.Host.Tests.Storage.Services;

[Trait(Lane.Name, Lane.Soak)]
public sealed class StuckNodeTests
{
    private const string Settings = """
        raft { bootstrap-expect = 9, journal-timeout = 2s }
        akka.persistence.journal.sql.circuit-breaker.call-timeout = 1900ms
        """;

    [Fact]
    public async Task Work_on_a_stopped_node_ends_with_a_reason_if_the_node_makes_no_progress()
    {
        using var folder = new TempFolder();
        using var released = new ManualResetEventSlim();
        await using var node = await RaftOfflineNode.OpenAsync("test", "n1", akka => akka
            .WithSqliteJournal(folder.Path).AddHocon($"{Shop.Quiet}\n{Settings}", HoconAddMode.Prepend));
        IStateMachine Stuck()
        {
            released.Wait();
            return new KeyValueStore();
        }

        var failure = await Record.ExceptionAsync(
            () => node.ReadAsync(new("n1"), new(new("default"), null), Stuck, verifier: null, CancellationToken.None));
        released.Set();

        Assert.Contains("no progress", Assert.IsType<NodeDownException>(failure).Message, StringComparison.Ordinal);
    }
}
