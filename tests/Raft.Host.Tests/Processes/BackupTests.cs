using Raft.Host.Client;
using Raft.Host.Tests.Postgres;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary><c>raft backup</c> and <c>raft restore</c>, as docs/operate/backup.md describes them.</summary>
[Collection(nameof(ProcessTests))]
public sealed class BackupTests
{
    [Theory]
    [OnSqlite]
    [OnPostgres]
    public async Task A_new_cluster_starts_from_the_backup_of_one_that_serves(JournalKind kind)
    {
        using var data = new TempFolder();
        var journal = await JournalHome.CreateAsync(kind, data);
        await using var cluster = await NodeProcesses.StartAsync(data, journal.Environment);
        var file = data.File("backup");
        var written = await RaftProcess.RunAsync(["backup", file, "--node", cluster.Url(1)]);
        var again = await RaftProcess.RunAsync(["backup", file, "--node", cluster.Url(1)]);
        foreach (var node in Enumerable.Range(0, 3)) await cluster.KillAsync(node);
        var used = await RestoreAsync(data, file, "n1", journal);
        journal.Lose("n1");

        var restored = await RestoreAsync(data, file, "n1", journal);

        Assert.True(written.ExitCode == ExitCode.Done, written.Output);
        Assert.Contains("exists already", again.Output, StringComparison.Ordinal);
        Assert.Contains("is not empty, and nothing was changed", used.Output, StringComparison.Ordinal);
        Assert.True(restored.ExitCode == ExitCode.Done, restored.Output);
        journal.Follow(restored.Output, "n2", "n3");
        await Task.WhenAll(cluster.StartAsync(0), cluster.StartAsync(1), cluster.StartAsync(2));
        var read = await RaftProcess.RunAsync(["kv", "get", "first", "--consistency", "follower", "--node", cluster.Url(2)]);
        Assert.Contains("write", read.Output, StringComparison.Ordinal);
        Assert.Contains($"cluster {await cluster.ClusterIdAsync(2)}, which", restored.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_backup_restores_nothing()
    {
        using var data = new TempFolder();
        await File.WriteAllTextAsync(data.File("backup"), "raftsnap and then nothing that makes sense");

        var journal = await JournalHome.CreateAsync(JournalKind.Sqlite, data);

        var restored = await RestoreAsync(data, data.File("backup"), "n1", journal);

        Assert.Equal(ExitCode.Failed, restored.ExitCode);
        Assert.Contains("nothing was restored", restored.Output, StringComparison.Ordinal);
        Assert.False(Directory.Exists(data.File("n1")));
    }

    private static Task<(int ExitCode, string Output)> RestoreAsync(
        TempFolder data, string file, string folder, JournalHome journal) =>
        RaftProcess.RunAsync(["restore", file, "--data", data.File(folder), "--members", "n1,n2,n3"], journal.Environment);
}
