using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Raft.Benchmarks.Calls;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Benchmarks.Broadcasts;

/// <summary><c>broadcast</c>: one sender and many watchers in three processes, against the observers of Orleans.</summary>
internal static class BroadcastCommand
{
    private const int Rounds = 5;

    private static readonly int[] Bursts = [1, 20];
    private static readonly TimeSpan Warmup = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(1);

    public static Command Create()
    {
        var watchers = NumberOption.Create("--watchers", "The number of watchers in all processes.", 10_000, 3, 100_000);
        var data = DataFolder.Option(Path.GetTempPath());
        var command = new Command("broadcast", "A broadcast in three processes, and the observers of a grain in three silos.")
        {
            watchers, data,
        };
        command.SetAction((parsed, token) => DataFolder.RunAsync(
            parsed.GetValue(data)!, () => RunAsync(parsed.GetValue(watchers), parsed.GetValue(data)!, token), token));
        return command;
    }

    private static async Task RunAsync(int watchers, string data, CancellationToken token)
    {
        await using Contender orleans = new(Calls.GrainService.Name, watchers), raft = new(ActorService.Name, watchers);
        Contender[] systems = [orleans, raft];
        foreach (var system in systems) await system.StartAsync(Path.GetFullPath(data), token);
        var rounds = new List<(int Burst, Contender System, Round Round)>();
        foreach (var burst in Enumerable.Repeat(Bursts, Rounds).SelectMany(all => all))
        {
            foreach (var system in systems) rounds.Add((burst, system, await system.RunAsync(RoundTime, burst, token)));
        }

        var figures = rounds.ToLookup(one => (one.Burst, one.System), one => one.Round);
        Console.WriteLine(Machine.Description);
        Console.WriteLine($"Watchers: {Text(watchers, "#,0")}. Rounds: {Rounds} warm of {RoundTime.TotalSeconds} s");
        Terminal.WriteTable(
            Console.Out,
            ["#at a time", "system", "#deliveries per second", "#spread", "#ratio", "#CPU µs", "#lost"],
            figures.Select(row => new TableRow(
                Tone.Plain,
                [
                    Text(row.Key.Burst, "0"), row.Key.System.Name, Text(RateOf(row), "#,0"),
                    $"{Text(row.Min(one => one.PerSecond), "#,0")}–{Text(row.Max(one => one.PerSecond), "#,0")}",
                    row.Key.System == orleans ? "" : Text(RateOf(row) / RateOf(figures[(row.Key.Burst, orleans)]), "0.0"),
                    Text(Report.Median(row.Select(one => one.Microseconds)), "0.00"), Text(row.Sum(one => one.Lost), "#,0"),
                ])));
    }

    private static double RateOf(IEnumerable<Round> rounds) => Report.Median(rounds.Select(one => one.PerSecond));

    private static string Text(double number, string format) => number.ToString(format, CultureInfo.InvariantCulture);

    private sealed record Round(double PerSecond, double Microseconds, long Lost);

    /// <summary>The processes of one system, of which the first sends.</summary>
    private sealed class Contender(string name, int watchers) : IAsyncDisposable
    {
        private readonly List<WorkerProcess> _workers = [];

        public string Name => name;

        public async Task StartAsync(string data, CancellationToken token)
        {
            var port = RaftProcess.FreePorts(2 * ServiceHost.Count);
            for (var i = 0; i < ServiceHost.Count; i++)
            {
                // A process answers once it has started, and the other silos need the first.
                _workers.Add(WorkerProcess.AsWebProject(limit: null, BroadcastNode.Name, name, data, $"{i}", $"{port}"));
                await _workers[i].AskAsync(Worker.Compiled, [], token);
            }

            for (var i = 0; i < _workers.Count; i++)
                await _workers[i].AskAsync(BroadcastNode.Watch, [(watchers + i) / _workers.Count], token);
            foreach (var burst in Bursts) await RunAsync(Warmup / Bursts.Length, burst, token);
        }

        /// <summary>The time ends when the last process has all its messages.</summary>
        public async Task<Round> RunAsync(TimeSpan time, int burst, CancellationToken token)
        {
            int[] ids = [.. _workers.Select(worker => worker.Id)];
            var (used, clock) = (ProcessorTime.Of(ids), Stopwatch.StartNew());
            var sent = (await _workers[0].AskAsync(BroadcastNode.Send, [(int)time.TotalMilliseconds, burst], token))[0];
            var counts = await Task.WhenAll(_workers.Select(worker => worker.AskAsync(BroadcastNode.Count, [(int)sent], token)));
            var (elapsed, arrived) = (clock.Elapsed, counts.Sum(count => count[0]));
            var processor = ProcessorTime.Of(ids) - used;
            return new Round(arrived / elapsed.TotalSeconds, processor.TotalMicroseconds / arrived, (sent * watchers) - arrived);
        }

        public async ValueTask DisposeAsync()
        {
            foreach (var worker in _workers) await worker.DisposeAsync();
        }
    }
}
