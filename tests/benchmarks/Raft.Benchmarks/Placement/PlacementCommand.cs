using System.CommandLine;
using System.Globalization;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Benchmarks.Placement;

/// <summary><c>placement</c>: what each process holds and costs when three become six, and what callers notice.</summary>
internal static class PlacementCommand
{
    private const double Mebi = 1024 * 1024;

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var rate = NumberOption.Create("--rate", "Calls per second of the whole service.", 120, 6, 100_000);
        var documents = NumberOption.Create("--documents", $"Number of actors of {Document.Bytes} bytes.", 8000, 100, 1_000_000);
        var warmup = NumberOption.Create("--warmup", "Seconds of calls before the first measurement.", 40, 0, 3600);
        var seconds = NumberOption.Create("--seconds", "Seconds of each measurement.", 12, 1, 3600);
        var data = DataFolder.Option();
        var command = new Command(
            "placement",
            "Replicated actors with placement and three replicas under a fixed rate of calls, on Linux: on three processes, "
            + "while three more join, and on all six.")
        {
            rate, documents, warmup, seconds, data,
        };
        command.SetAction((parsed, cancellationToken) =>
        {
            var options = new Options(
                parsed.GetValue(data)!,
                parsed.GetValue(rate),
                parsed.GetValue(documents),
                TimeSpan.FromSeconds(parsed.GetValue(warmup)),
                TimeSpan.FromSeconds(parsed.GetValue(seconds)));
            return DataFolder.RunAsync(options.Data, () => RunAsync(options, cancellationToken), cancellationToken);
        });
        return command;
    }

    private static async Task RunAsync(Options options, CancellationToken cancellationToken)
    {
        WorkerProcess[] workers =
        [
            .. Enumerable.Range(0, 2 * ServiceHost.Count)
                .Select(_ => WorkerProcess.AsService(Build.Own.Benchmark(options.Data), PlacedNode.Name, options.Data)),
        ];
        try
        {
            await MeasureAsync(options, workers[..ServiceHost.Count], workers[ServiceHost.Count..], cancellationToken);
        }
        finally
        {
            foreach (var worker in workers) await worker.DisposeAsync();
        }
    }

    private static async Task MeasureAsync(Options options, WorkerProcess[] first, WorkerProcess[] later, CancellationToken token)
    {
        // A process gets replicas as soon as it joins, so the later ones warm up in a service of their own.
        var (service, rehearsal) = (ClusterOf(first), ClusterOf(later));
        await Task.WhenAll(service.StartAsync(options.Documents, token), rehearsal.StartAsync(options.Documents / 20, token));
        await Console.Error.WriteLineAsync("The documents are written; the processes warm up.", CancellationToken.None);
        await Task.WhenAll(RehearseAsync(), Growth.WatchAsync(service, first.Length, Task.CompletedTask, token));
        var before = await Plateau.MeasureAsync(service, options.Time, token);
        await Console.Error.WriteLineAsync("Three more processes join.", CancellationToken.None);
        var growth = await Growth.WatchAsync(service, first.Length + later.Length, service.AddAsync(later, token), token);
        Print(options, before, growth, await Plateau.MeasureAsync(service, options.Time, token));

        PlacedCluster ClusterOf(WorkerProcess[] workers) => new(options.Data, workers, options.Rate);

        async Task RehearseAsync()
        {
            await Task.Delay(options.Warmup, token);
            await rehearsal.StopAsync(token);
        }
    }

    private static void Print(Options options, Plateau before, Growth growth, Plateau after)
    {
        Console.WriteLine(Machine.Description);
        Console.WriteLine(Text($"{options.Documents:#,0} documents, {options.Rate:#,0} calls per second"));
        Terminal.WriteTable(
            Console.Out,
            [
                "processes", "#groups", "#state MiB", "#journal MiB", "#CPU µs", "#idle", "#net µs", "#JIT",
                "#p50 ms", "#p99 ms", "#max ms",
            ],
            [
                RowOf(before),
                new TableRow(Tone.Plain, ["growing", .. Enumerable.Repeat("", 7), .. TimesOf(growth.Moving)]),
                RowOf(after),
            ]);
        string ShareOf(Func<Plateau, double> figure) => Text($"{figure(after) / figure(before):0 %}");
        Console.WriteLine(
            $"With {after.Processes} processes, the largest has {ShareOf(one => one.Standing.StateBytes)} of the state and "
            + $"{ShareOf(one => one.JournalBytes)} of the journal (goal: at most 60 %)");
        Console.WriteLine(
            $"It needs {ShareOf(one => one.Microseconds)} of the processor time per call (goal: at most 65 %), or "
            + $"{ShareOf(one => one.NetMicroseconds)} without the idle time");
        var (seconds, slowest) = (growth.Elapsed.TotalSeconds, growth.All.Latencies.MaxMs);
        Console.WriteLine(Text($"Growing took {seconds:0} s, and the slowest call {slowest:#,0} ms (goal: under 1 s)"));
        var times = growth.Moving.Latencies.PercentileMs(0.99) / before.Calls.Latencies.PercentileMs(0.99);
        Console.WriteLine(Text($"The 99th percentile was {times:0.0} times that before (goal: at most 2)"));
        Console.WriteLine($"Attempts that failed: {before.Calls.Failures + growth.All.Failures + after.Calls.Failures}");
    }

    private static TableRow RowOf(Plateau one) => new(
        Tone.Plain,
        [
            Text($"{one.Processes}"), Text($"{one.Standing.Groups}"), Text($"{one.Standing.StateBytes / Mebi:0.0}"),
            Text($"{one.JournalBytes / Mebi:0.0}"), Text($"{one.Microseconds:#,0}"), Text($"{one.Idle:0.0 %}"),
            Text($"{one.NetMicroseconds:#,0}"), Text($"{one.Compiling:0 %}"), .. TimesOf(one.Calls),
        ]);

    private static string[] TimesOf(Calls calls) =>
    [
        Text($"{calls.Latencies.PercentileMs(0.5):0.0}"), Text($"{calls.Latencies.PercentileMs(0.99):#,0.0}"),
        Text($"{calls.Latencies.MaxMs:#,0}"),
    ];

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private sealed record Options(string Data, int Rate, int Documents, TimeSpan Warmup, TimeSpan Time);
}
