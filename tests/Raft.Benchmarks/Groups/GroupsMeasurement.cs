using System.Diagnostics;
using System.Globalization;

namespace Raft.Benchmarks.Groups;

/// <summary>Measures three processes with a number of groups.</summary>
/// <param name="Data">Folder of the journals.</param>
/// <param name="IdleTime">How long the idle groups are measured.</param>
/// <param name="Clients">Clients that write at the same time, a third of them in each process.</param>
/// <param name="Count">Writes of each load; 0 for none.</param>
internal sealed record GroupsMeasurement(string Data, TimeSpan IdleTime, int Clients, int Count)
{
    /// <summary>Over how many groups the second load is spread.</summary>
    private const int LoadedGroups = 16;

    /// <summary>Longer than it takes until groups count as idle.</summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(15);

    /// <summary>Runs the measurement and prints the figures.</summary>
    /// <exception cref="InvalidOperationException">A process ended.</exception>
    public async Task RunAsync(int groups, CancellationToken cancellationToken)
    {
        var port = RaftProcess.FreePorts(GroupsNode.Processes);
        var folder = Path.Combine(Data, $"{groups}");
        var processes = Enumerable.Range(1, GroupsNode.Processes)
            .Select(number => GroupsProcess.Start(folder, number, port, groups)).ToList();
        try
        {
            var began = Stopwatch.GetTimestamp();
            await processes[0].AskAsync("write", cancellationToken);
            Line($"{groups} groups serve {Stopwatch.GetElapsedTime(began).TotalSeconds:0.0} s after the start");
            if (await processes[0].AskAsync("spread", cancellationToken) is [> 0 and var failed])
                Line($"  {failed:0} leaderships could not be spread");
            await IdleAsync(processes, cancellationToken);
            if (Count > 0) await LoadAsync(processes, 1, cancellationToken);
            if (Count > 0 && groups >= LoadedGroups) await LoadAsync(processes, LoadedGroups, cancellationToken);
            await FailOverAsync(processes, cancellationToken);
            await IdleAsync(processes, cancellationToken);
        }
        finally
        {
            foreach (var process in processes) process.Dispose();
        }
    }

    private async Task IdleAsync(List<GroupsProcess> processes, CancellationToken cancellationToken)
    {
        await Task.Delay(SettlingTime, cancellationToken);
        var (used, began) = (Used(processes), Stopwatch.GetTimestamp());
        await Task.Delay(IdleTime, cancellationToken);
        var share = (Used(processes) - used) / Stopwatch.GetElapsedTime(began);
        Line($"  idle: {100 * share:0.0} % of a core, {processes.Sum(p => p.Memory):0} MiB in {processes.Count} processes");
    }

    private async Task LoadAsync(List<GroupsProcess> processes, int groups, CancellationToken cancellationToken)
    {
        var request = $"load {groups} {Clients / processes.Count} {Count / processes.Count}";
        await Task.WhenAll(processes.Select(p => p.AskAsync(request, cancellationToken)));
        var used = Used(processes);
        var answers = await Task.WhenAll(processes.Select(p => p.AskAsync(request, cancellationToken)));
        var perWrite = (Used(processes) - used).TotalMicroseconds / Count;
        var (rate, failed) = (answers.Sum(a => a[0]), answers.Sum(a => a[2]));
        Line($"  {Clients} clients over {groups} groups: {rate:0} writes/s, {perWrite:0.0} µs each, {failed:0} failed");
    }

    /// <summary>Kills the process that leads the most groups, and writes to these groups, then to all.</summary>
    private static async Task FailOverAsync(List<GroupsProcess> processes, CancellationToken cancellationToken)
    {
        var leads = await Task.WhenAll(processes.Select(p => p.AskAsync("leads", cancellationToken)));
        var led = leads.MaxBy(groups => groups.Length)!;
        var victim = processes[Array.IndexOf(leads, led)];
        await Task.Delay(SettlingTime, cancellationToken);
        var began = Stopwatch.GetTimestamp();
        victim.Dispose();
        processes.Remove(victim);
        await processes[0].AskAsync($"write {string.Join(' ', led)}", cancellationToken);
        var its = Stopwatch.GetElapsedTime(began).TotalSeconds;
        await processes[0].AskAsync("write", cancellationToken);
        var all = Stopwatch.GetElapsedTime(began).TotalSeconds;
        Line($"  SIGKILL of the process that led {led.Length}: these serve after {its:0.00} s, all after {all:0.00} s");
    }

    private static TimeSpan Used(List<GroupsProcess> processes) =>
        processes.Aggregate(TimeSpan.Zero, (sum, process) => sum + process.ProcessorTime);

    private static void Line(FormattableString line) => Console.WriteLine(line.ToString(CultureInfo.InvariantCulture));
}
