using System.Collections.Concurrent;
using System.Diagnostics;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;

namespace Raft.Benchmarks.State;

/// <summary>The life of one large state: a sole node is filled, killed, used, backed up and thinned, and then restored.</summary>
internal sealed class StateRun(
    string kind, int megabytes, string data, Action<string, FormattableString> report, CancellationToken token) : IAsyncDisposable
{
    private const double Megabyte = 1e6;
    private const int Restarts = 3;
    private const int LoadSeconds = 5;

    /// <summary>What the journal may have: the entries up to a leader's next checkpoint, and its reserve.</summary>
    private const double LogMegabytes = 128;

    private static readonly TimeSpan ShrinkLimit = TimeSpan.FromMinutes(2);

    private readonly int _items = (int)(megabytes * Megabyte / StoredItems.Of(kind).Bytes);
    private readonly int _port = RaftProcess.FreePorts(2);
    private readonly ConcurrentDictionary<int, WorkerProcess> _nodes = [];
    private long _peakKibibytes;

    private WorkerProcess First => _nodes[1];

    public async Task MeasureAsync(MemoryLimit limit, MemoryLimit second)
    {
        await using var sampler = new Timer(_ => SampleMemory(), null, TimeSpan.Zero, TimeSpan.FromMilliseconds(200));
        await StartAsync(limit, node: 1, members: 1);
        await First.AskAsync(StateNode.Read, [0], token);
        var empty = await RestartAsync(limit, exists: 0);
        await FillAsync();
        var full = await RestartAsync(limit, exists: 1);
        report("restart when empty, s", $"{empty:0.0}");
        report("restart when full, s", $"{full:0.0}");
        await LoadAsync(StateNode.Reads, "random reads");
        await LoadAsync(StateNode.Writes, "random writes");
        report("backup, s", $"{await TimeAsync(() => First.AskAsync(StateNode.Backup, [], token)):0}");
        await ThinAsync();
        await KillAsync(1);
        Directory.Delete(Path.Combine(data, "n1"), recursive: true);
        report("restore until it answers, s", $"{await TimeAsync(() => RestoreAsync(limit)):0}");
        report("refill of a follower, s", $"{await TimeAsync(() => RefillAsync(second)):0}");
        await DisposeAsync();
        report("most memory besides files, MiB", $"{_peakKibibytes / 1024}");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes.Keys.ToArray()) await KillAsync(node);
    }

    private static async Task<double> TimeAsync(Func<Task> work)
    {
        var clock = Stopwatch.StartNew();
        await work();
        return clock.Elapsed.TotalSeconds;
    }

    private Task<long[]> StartAsync(MemoryLimit limit, int node, int members) =>
        (_nodes[node] = WorkerProcess.Within(limit, StateNode.Name, kind, data))
            .AskAsync(StateNode.Start, [node, members, _port], token);

    private async Task KillAsync(int node)
    {
        if (_nodes.TryRemove(node, out var process)) await process.DisposeAsync();
    }

    /// <summary>The kernel's own peak includes libraries that other processes have loaded, which the limit does not.</summary>
    private void SampleMemory()
    {
        try
        {
            foreach (var node in _nodes.Values) _peakKibibytes = Math.Max(_peakKibibytes, node.Read("status", "RssAnon"));
        }
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            // The process has ended.
        }
    }

    /// <returns>The median of the seconds from a start to the answer to a read of the last item.</returns>
    private async Task<double> RestartAsync(MemoryLimit limit, long exists)
    {
        var seconds = new List<double>();
        while (seconds.Count < Restarts)
        {
            await KillAsync(1);
            seconds.Add(await TimeAsync(async () =>
            {
                await StartAsync(limit, node: 1, members: 1);
                await RequireAsync(_items - 1, exists);
            }));
        }

        return Report.Median(seconds);
    }

    private async Task RequireAsync(int item, long exists)
    {
        if ((await First.AskAsync(StateNode.Read, [item], token))[0] != exists)
            throw new InvalidOperationException($"Item {item} {(exists == 1 ? "is missing" : "exists")}.");
    }

    private async Task FillAsync()
    {
        var written = First.Read("io", "write_bytes");
        var seconds = await TimeAsync(() => InStepsAsync(StateNode.Create));
        report("appended, MB/s", $"{megabytes / seconds:0.0}");
        report("bytes written per byte", $"{(First.Read("io", "write_bytes") - written) / Megabyte / megabytes:0.0}");
        report("disk, MB", $"{DiskMegabytes():#,0}");
    }

    private Task InStepsAsync(string order) => StateNode.InStepsAsync(First, order, _items, token);

    /// <summary>The first two seconds are not counted, because the process has just started.</summary>
    private async Task LoadAsync(string order, string name)
    {
        await First.AskAsync(order, [_items, 2000], token);
        var load = Worker.ResultOf([await First.AskAsync(order, [_items, 1000 * LoadSeconds], token)]);
        report($"{name} per second", $"{load.Latencies.Count / load.Elapsed.TotalSeconds:#,0}");
        report($"{name}, p99 ms", $"{load.Latencies.PercentileMs(0.99):0}");
    }

    private async Task ThinAsync()
    {
        await InStepsAsync(StateNode.Thin);
        var (clock, bound) = (Stopwatch.StartNew(), (1.5 * megabytes / 10) + LogMegabytes);
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (DiskMegabytes() > bound && clock.Elapsed < ShrinkLimit) await timer.WaitForNextTickAsync(token);
        report("disk with a tenth left, MB", $"{DiskMegabytes():#,0}");
        report("... after the last deletion, s", $"{clock.Elapsed.TotalSeconds:0}");
        await RequireAsync(item: 10, exists: 1);
        await RequireAsync(item: 11, exists: 0);
    }

    private async Task RestoreAsync(MemoryLimit limit)
    {
        await (_nodes[1] = WorkerProcess.Within(limit, StateNode.Name, kind, data)).AskAsync(StateNode.Restore, [], token);
        await KillAsync(1);
        await StartAsync(limit, node: 1, members: 2);
        await First.AskAsync(StateNode.Settle, [], token);
        await RequireAsync(_items - 1, exists: 1);
    }

    private async Task RefillAsync(MemoryLimit limit)
    {
        await StartAsync(limit, node: 2, members: 2);
        await _nodes[2].AskAsync(StateNode.Settle, [], token);
    }

    private double DiskMegabytes() => FolderSize.Of(Path.Combine(data, "n1")) / Megabyte;
}

/// <summary>Measures a folder whose files come and go.</summary>
internal static class FolderSize
{
    public static long Of(string path) => Directory.EnumerateFiles(path, "*", SearchOption.AllDirectories)
        .Select(file => new FileInfo(file)).Sum(file => file.Exists ? file.Length : 0);
}
