using System.Globalization;

namespace Raft.Faults.Faults;

/// <summary>Faults of nodes whose state is in RocksDB, and whose journals have dropped the entries that led to it.</summary>
internal static class StoreFaults
{
    private const double FullSeconds = 4;
    private const int NextFiles = 300;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public static async Task PowerCutAsync(Scene scene)
    {
        await AwaitCheckpointsAsync(scene);
        await scene.HoldAsync(scene.Random.NextDouble());
        await PowerFaults.CutAsync(scene);
    }

    /// <summary>The disk of all nodes stays full for some seconds, although they release their reserves.</summary>
    public static async Task FullDiskAsync(Scene scene)
    {
        await AwaitCheckpointsAsync(scene);
        var folder = scene.Cluster.Disk!.Folder;
        var fillers = Directory.CreateDirectory(Path.Combine(folder, "fillers")).FullName;
        for (var round = 0; round < 10 * FullSeconds; round++)
        {
            for (var bytes = new DriveInfo(folder).TotalFreeSpace; bytes >= 1024; bytes /= 2) TryTake(fillers, bytes);
            await scene.HoldAsync(0.1);
        }

        Directory.Delete(fillers, recursive: true);
    }

    /// <summary>A bit flips in each file of rows of a stopped follower. It must notice that, and get its state back.</summary>
    public static async Task FlippedBitAsync(Scene scene)
    {
        await AwaitCheckpointsAsync(scene);
        var node = scene.Followers[0];
        await scene.Cluster.KillAsync(node);
        foreach (var file in Directory.GetFiles(scene.Cluster.DataOf(node), "*.sst", SearchOption.AllDirectories))
        {
            var bytes = await File.ReadAllBytesAsync(file, scene.Cancellation);
            bytes[0] ^= 1;
            await File.WriteAllBytesAsync(file, bytes, scene.Cancellation);
        }

        await scene.Cluster.StartAsync(node);
        await scene.Cluster.WaitForLineAsync(node, "has lost its state", Patience, scene.Cancellation);
        await scene.Cluster.WaitForLineAsync(node, "has replaced it", Patience, scene.Cancellation);
    }

    /// <summary>A running follower can't read its files of rows. It must get its state back from the leader.</summary>
    public static async Task ReadErrorAsync(Scene scene)
    {
        await AwaitCheckpointsAsync(scene);
        var node = scene.Followers[0];

        // Files come and go, so the error covers the names of the next ones, too.
        var files = Directory.GetFiles(scene.Cluster.DataOf(node), "*.sst", SearchOption.AllDirectories);
        var newest = files.MaxBy(Path.GetFileName, StringComparer.Ordinal)!;
        var number = int.Parse(Path.GetFileNameWithoutExtension(newest), CultureInfo.InvariantCulture);
        var next =
            Enumerable.Range(number + 1, NextFiles).Select(n => Path.Combine(Path.GetDirectoryName(newest)!, $"{n:d6}.sst"));
        await using var disk = await DiskTrouble.FailingReadsAsync(scene.Cluster.ProcessOf(node), files.Concat(next));
        await scene.Cluster.WaitForLineAsync(node, "has lost its state", Patience, scene.Cancellation);
        await scene.Cluster.WaitForLineAsync(node, "has replaced it", Patience, scene.Cancellation);
    }

    /// <summary>Each node starts once with an empty journal beside its store. With the right journals all data is back.</summary>
    public static async Task WrongJournalAsync(Scene scene)
    {
        await AwaitCheckpointsAsync(scene);
        await Task.WhenAll(scene.Nodes.Select(scene.Cluster.KillAsync));
        foreach (var node in scene.Nodes)
        {
            var data = scene.Cluster.DataOf(node);
            var aside = Directory.CreateDirectory($"{data}-aside").FullName;
            MoveFiles(data, aside);
            await scene.Cluster.StartAsync(node);
            await scene.Cluster.WaitForLineAsync(node, "keeps the state store", Patience, scene.Cancellation);
            await scene.Cluster.KillAsync(node);
            foreach (var file in Directory.GetFiles(data)) File.Delete(file);
            MoveFiles(aside, data);
        }

        await Task.WhenAll(scene.Nodes.Select(node => scene.Cluster.StartAsync(node)));
    }

    private static void MoveFiles(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from)) File.Move(file, Path.Combine(to, Path.GetFileName(file)));
    }

    /// <summary>Otherwise the fault could strike before any journal relies on its store.</summary>
    private static async Task AwaitCheckpointsAsync(Scene scene)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(scene.Cancellation);
        patience.CancelAfter(Patience);
        await Task.WhenAll(scene.Nodes.Select(async node =>
        {
            // A snapshot of a later entry than the node had when it created its store is a checkpoint.
            long? created = null;
            while (true)
            {
                var hasStore = Directory.Exists(Path.Combine(scene.Cluster.DataOf(node), "state-stores"));
                var status = await scene.Cluster.StatusAsync(node, scene.Cancellation);
                if (hasStore) created ??= status?.Committed;
                if (status?.Snapshot > created) break;
                if (patience.IsCancellationRequested) throw new TimeoutException("A node has written no checkpoint.");
                await scene.HoldAsync(0.1);
            }
        }));
    }

    private static void TryTake(string folder, long bytes)
    {
        try
        {
            var path = Path.Combine(folder, Path.GetRandomFileName());
            File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write, preallocationSize: bytes).Dispose();
        }
        catch (IOException)
        {
            // Less than that is left.
        }
    }
}
