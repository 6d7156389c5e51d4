using System.CommandLine;
using System.Diagnostics;
using Raft.Benchmarks.Calls;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Benchmarks.State;

namespace Raft.Benchmarks.Topics;

/// <summary><c>topics-scale</c>: what many subscribers, and slow ones, cost a sole node.</summary>
internal sealed class TopicScaleCommand(WorkerProcess node, CancellationToken token)
{
    private const int Rounds = 3;
    private const int Subscribing = 128;
    private const int Quick = 100;
    private const int Slow = 3;

    /// <summary>With so many events, the slow subscribers could take all places for deliveries.</summary>
    private const int Burst = 200;

    private static readonly TimeSpan WarmupTime = TimeSpan.FromSeconds(15);

    public static Command Create()
    {
        var sizes = NumbersOption.Create("--subscribers", "Numbers of subscribers", 10_000_000, 10, 1000, 100_000);
        var data = DataFolder.Option();
        var command = new Command("topics-scale", "Topics with few, many and slow subscribers, on one node.") { sizes, data };
        command.SetAction((parsed, token) => DataFolder.RunAsync(parsed.GetValue(data)!, () => RunAsync(parsed, token), token));
        return command;

        async Task RunAsync(ParseResult parsed, CancellationToken token)
        {
            var folder = Path.GetFullPath(parsed.GetValue(data)!);
            await using var node = WorkerProcess.AsWebProject(
                limit: null, TopicNode.Name, ActorService.Name, folder, "0", "1", $"{RaftProcess.FreePorts(1)}");
            await new TopicScaleCommand(node, token).RunAsync(parsed.GetValue(sizes)!);
        }
    }

    private async Task RunAsync(int[] sizes)
    {
        var columns = new FigureColumns();
        await AskAsync(TopicNode.Begin, Quick, Subscribing);
        await AskAsync(TopicNode.Bursts, Burst, (int)WarmupTime.TotalMilliseconds);
        foreach (var size in sizes) await MeasureAsync(size, columns.Add($"{size:#,0} subscribers"));
        await AskAsync(TopicNode.Begin, Quick, Subscribing);
        var alone = await RateAsync();
        await AskAsync(TopicNode.AddSlow, Slow);
        var clock = Stopwatch.StartNew();
        var beside = await RateAsync();
        var (slowest, seconds) = ((await AskAsync(TopicNode.ReadSlow, Slow)).Min(), clock.Elapsed.TotalSeconds);

        Console.WriteLine(Machine.Description);
        columns.Print();
        Console.WriteLine($"{Quick} quick subscribers alone: {alone}");
        Console.WriteLine($"beside {Slow} slow ones: {beside}");
        Console.WriteLine(FormattableString.Invariant($"each slow one has stored {slowest} events or more in {seconds:0.0} s"));
    }

    /// <summary>The first event also changes each subscriber's row.</summary>
    private async Task MeasureAsync(int size, Action<string, FormattableString> report)
    {
        var clock = Stopwatch.StartNew();
        await AskAsync(TopicNode.Begin, size, Subscribing);
        report("subscribing, s", $"{clock.Elapsed.TotalSeconds:0.00}");
        var first = await AskAsync(TopicNode.One);
        var later = new List<long[]>();
        while (later.Count < Rounds) later.Add(await AskAsync(TopicNode.One));
        double Median(int figure) => Report.Median(later.Select(one => (double)one[figure]));
        report("publish, ms", $"{Median(0) / TimeSpan.TicksPerMillisecond:0.0}");
        report("its log entry, bytes", $"{Median(2):#,0}");
        report("until the last has it, ms", $"{Median(1) / TimeSpan.TicksPerMillisecond:#,0}");
        report("the same for the first event, ms", $"{first[1] / TimeSpan.TicksPerMillisecond:#,0}");
        report("memory besides files, MiB", $"{node.Read("status", "RssAnon") >> 10:#,0}");
        await AskAsync(TopicNode.Check);
    }

    private async Task<string> RateAsync()
    {
        var rates = new List<double>();
        while (rates.Count < Rounds)
        {
            var result = Worker.ResultOf([await AskAsync(TopicNode.Bursts, Burst, 0)]);
            rates.Add(result.Latencies.Count / result.Elapsed.TotalSeconds);
        }

        return FormattableString.Invariant(
            $"{Report.Median(rates):#,0} deliveries per second (from {rates.Min():#,0} to {rates.Max():#,0})");
    }

    private Task<long[]> AskAsync(string order, params int[] numbers) => node.AskAsync(order, numbers, token);
}
