using Microsoft.Data.Sqlite;
using Raft.Faults.Cluster;

namespace Raft.Faults.Faults;

/// <summary>Faults of a member's data folder. The member must notice them, or be told, and be readmitted.</summary>
internal static class DiskFaults
{
    private const double RunSeconds = 3;
    private const string Readmitted = "readmitted with journal";
    private static readonly TimeSpan CatchUp = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Readmission = TimeSpan.FromSeconds(30);

    /// <summary>A follower is killed, and starts again with an empty folder.</summary>
    public static async Task WipedDiskAsync(Scene scene)
    {
        var node = scene.Followers[0];
        await scene.Cluster.KillAsync(node);
        Directory.Delete(scene.Cluster.DataOf(node), recursive: true);
        await RejoinAsync(scene, node);
    }

    /// <summary>A follower is killed and starts again with its folder of some seconds ago, copied while it was down.</summary>
    public static async Task RestoredBackupAsync(Scene scene)
    {
        var node = scene.Followers[0];
        var data = scene.Cluster.DataOf(node);
        var backup = $"{data}-backup";
        await (scene.Random.Next(2) == 0 ? scene.Cluster.StopAsync(node) : scene.Cluster.KillAsync(node));
        await ChildProcess.ExpectAsync(["cp", "--archive", data, backup]);
        await scene.Cluster.StartAsync(node);
        await new Settling(scene.Cluster).WaitAsync(CatchUp, scene.Cancellation);
        await scene.HoldAsync(RunSeconds);
        await scene.Cluster.KillAsync(node);
        Directory.Delete(data, recursive: true);
        Directory.Move(backup, data);
        await RejoinAsync(scene, node);
    }

    /// <summary>
    /// Only the leader and one follower have the last writes. Both are killed, and the follower loses its write-ahead log. It
    /// must not elect the other follower, which lacks the writes, before the leader is back.
    /// </summary>
    public static async Task LostWriteAheadLogAsync(Scene scene)
    {
        var (behind, losing) = (scene.Followers[0], scene.Followers[1]);
        await scene.Cluster.KillAsync(behind);
        await scene.HoldAsync(1);
        await Task.WhenAll(scene.Cluster.KillAsync(scene.Leader), scene.Cluster.KillAsync(losing));
        File.Delete(Path.Combine(scene.Cluster.DataOf(losing), "journal.db-wal"));
        await Task.WhenAll(scene.Cluster.StartAsync(behind), scene.Cluster.StartAsync(losing));
        await scene.HoldAsync(RunSeconds);
        await scene.Cluster.StartAsync(scene.Leader);
        await scene.Cluster.WaitForLineAsync(losing, Readmitted, Readmission, scene.Cancellation);
    }

    /// <summary>A row of a stopped follower changes. It must name the damage, and then starts with an empty folder.</summary>
    public static async Task DamagedJournalAsync(Scene scene)
    {
        var node = scene.Followers[0];
        await scene.Cluster.StopAsync(node);
        var file = Path.Combine(scene.Cluster.DataOf(node), "journal.db");
        await using (var journal = new SqliteConnection($"Data Source={file};Pooling=False"))
        {
            await journal.OpenAsync(scene.Cancellation);
            await using var damage = journal.CreateCommand();
            damage.CommandText =
                "UPDATE journal SET message = zeroblob(length(message)) WHERE ordering = (SELECT max(ordering) FROM journal)";
            await damage.ExecuteNonQueryAsync(scene.Cancellation);
        }

        await scene.Cluster.StartAsync(node, "damaged at sequence number");
        await WipedDiskAsync(scene);
    }

    private static async Task RejoinAsync(Scene scene, int node)
    {
        await scene.Cluster.StartAsync(node);
        await scene.Cluster.WaitForLineAsync(node, Readmitted, Readmission, scene.Cancellation);
    }
}
