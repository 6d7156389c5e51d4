using Raft.Host.Tests.Processes;
using Xunit;

namespace Raft.Host.Tests.Postgres;

[Trait(Lane.Name, Lane.Soak)]
public sealed class MoveFromSqliteTests
{
    [PostgresFact]
    public async Task Nodes_that_were_switched_at_once_return_by_their_variables_and_one_that_has_moved_does_not()
    {
        using var data = new TempFolder();
        var (database, variables) = (await PostgresServer.NewDatabaseAsync(), new Dictionary<string, string>());
        await using var cluster = await NodeCluster.StartAsync(new ProcessRunner(), data, variables);
        async Task RestartAsync(Dictionary<string, string> journal, params int[] nodes)
        {
            await cluster.KillAsync(nodes);
            variables.Clear();
            foreach (var (name, value) in journal) variables[name] = value;
            await Task.WhenAll(nodes.Select(node => cluster.StartAsync(node)));
        }

        await RestartAsync(JournalHome.On(database), 0, 1, 2);
        await RestartAsync([], 0, 1, 2);
        Assert.Contains("write", await cluster.FirstWriteAsync(0), StringComparison.Ordinal);

        await RestartAsync(JournalHome.On(database), 2);
        await Eventually.TrueAsync(() => File.Exists(data.File("n3/journal-move")));
        await cluster.KillAsync(2);
        Directory.Delete(data.File("n3/postgres"), recursive: true);

        var refused = await Assert.ThrowsAnyAsync<Exception>(() => RestartAsync([], 2));
        Assert.Contains("Set RAFT_JOURNAL=postgres", refused.Message, StringComparison.Ordinal);
    }
}
