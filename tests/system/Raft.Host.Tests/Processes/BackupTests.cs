using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Postgres;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary><c>raft backup</c> and <c>raft restore</c>, as docs/operate/backup.md describes them.</summary>
public class BackupTests
{
    private protected virtual IRunner Runner => InProcessRunner.Instance;

    [Theory, Trait(Lane.Name, Lane.CI)]
    [OnSqlite]
    public async Task A_new_cluster_starts_from_the_backup_of_one_that_serves(JournalKind kind)
    {
        using var data = new TempFolder();
        var journal = await JournalHome.CreateAsync(kind, data);
        await using var cluster = await NodeCluster.StartAsync(Runner, data, journal.Environment);
        var file = data.File("backup");
        await CommandLine.WhenServedAsync("backup", file, "--node", cluster.Url(1));
        var again = await CommandLine.ExpectAsync(ExitCode.BadUsage, ["backup", file, "--node", cluster.Url(1)]);
        await cluster.KillAsync(0, 2);
        await CommandLine.ExpectAsync(ExitCode.NotNow, ["backup", data.File("cut-off"), "--node", cluster.Url(1)]);
        var stale = await CommandLine.ExpectAsync(
            ExitCode.Done, ["backup", data.File("cut-off"), "--stale", "--node", cluster.Url(1)]);
        await cluster.KillAsync(1);
        var used = await RestoreAsync(ExitCode.BadUsage, data, file, journal);
        Directory.Delete(data.File("n1"), recursive: true);
        var restored = await RestoreAsync(ExitCode.Done, data, file, journal);

        Assert.Contains("already exists", again, StringComparison.Ordinal);
        Assert.Contains("may lack acknowledged writes", stale, StringComparison.Ordinal);
        Assert.Contains("is not empty, and nothing was changed", used, StringComparison.Ordinal);
        journal.EmptyFolders("n2", "n3");
        await Task.WhenAll(cluster.StartAsync(0), cluster.StartAsync(1), cluster.StartAsync(2));
        Assert.Equal("write", await cluster.FirstWriteAsync(2));
        Assert.Contains($"cluster {await cluster.ClusterIdAsync(2)}, which", restored, StringComparison.Ordinal);
    }

    [PostgresFact]
    [Trait(Lane.Name, Lane.Soak)]
    public Task The_same_holds_on_PostgreSQL() =>
        A_new_cluster_starts_from_the_backup_of_one_that_serves(JournalKind.Postgres);

    [Fact]
    public async Task A_damaged_backup_restores_nothing()
    {
        using var data = new TempFolder();
        await File.WriteAllTextAsync(data.File("backup"), "raftsnap and then nothing that makes sense");

        var journal = await JournalHome.CreateAsync(JournalKind.Sqlite, data);

        var restored = await RestoreAsync(ExitCode.Failed, data, data.File("backup"), journal);

        Assert.Contains("nothing was restored", restored, StringComparison.Ordinal);
        Assert.False(Directory.Exists(data.File("n1")));
    }

    private Task<string> RestoreAsync(int exitCode, TempFolder data, string file, JournalHome journal) =>
        Runner.ExpectAsync(exitCode, ["restore", file, "--data", data.File("n1"), "--members", "n1,n2,n3"], journal.Environment);
}

/// <summary>The same with real processes.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class BackupWithProcessesTests : BackupTests
{
    private protected override IRunner Runner => ProcessRunner.Instance;
}
