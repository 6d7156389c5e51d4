using System.CommandLine;
using System.Diagnostics;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Benchmarks.State;
using Raft.Host.Commands.Shared;

namespace Raft.Benchmarks.Workflows;

/// <summary><c>workflows-asleep</c>: what sleeping workflows cost a sole node, beside the same node without them.</summary>
internal sealed class SleepersCommand(string data, MemoryLimit limit, CancellationToken token) : IAsyncDisposable
{
    private const int Restarts = 3;

    /// <summary>A node gets this long to come to rest, and is then watched for as long.</summary>
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(10);

    private readonly int _port = RaftProcess.FreePorts(2);
    private WorkerProcess? _node;

    public static Command Create()
    {
        var count = NumberOption.Create("--count", "The number of workflows.", 1_000_000, 1, 100_000_000);
        var memory = NumberOption.Create("--memory", "The limit of the process in MiB.", 512, 128, 1_000_000);
        var data = DataFolder.Option();
        var command = new Command("workflows-asleep", "Workflows that sleep: memory, restart and idle processor. Needs root.")
        {
            count, memory, data,
        };
        command.SetAction((parsed, token) => DataFolder.RunAsync(parsed.GetValue(data)!, () => RunAsync(parsed, token), token));
        return command;

        async Task RunAsync(ParseResult parsed, CancellationToken token)
        {
            var columns = new FigureColumns();
            using var limit = new MemoryLimit(parsed.GetValue(memory));
            await using (var run = new SleepersCommand(parsed.GetValue(data)!, limit, token))
            {
                await run.MeasureAsync(0, columns.Add("none"));
                await run.MeasureAsync(parsed.GetValue(count), columns.Add($"{parsed.GetValue(count):#,0} asleep"));
            }

            Console.WriteLine(Machine.Description);
            Console.WriteLine($"The process has {parsed.GetValue(memory)} MiB, its cached files included.");
            columns.Print();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_node is not null) await _node.DisposeAsync();
        _node = null;
    }

    private async Task MeasureAsync(int count, Action<string, FormattableString> report)
    {
        if (_node is null) await RestartAsync(count: 0);
        var clock = Stopwatch.StartNew();
        await StateNode.InStepsAsync(_node!, StateNode.Create, count, token);
        report("started per second", $"{count / clock.Elapsed.TotalSeconds:#,0}");
        report("memory besides files after that, MiB", $"{_node!.Read("status", "RssAnon") / 1024}");
        report("disk, MB", $"{FolderSize.Of(data) / 1e6:#,0}");

        var seconds = new List<double>();
        while (seconds.Count < Restarts) seconds.Add((await RestartAsync(count)).TotalSeconds);
        report("restart, s", $"{Report.Median(seconds):0.0}");
        report("slowest restart, s", $"{seconds.Max():0.0}");

        await Task.Delay(Idle, token);
        var used = ProcessorTime.Of([_node.Id]);
        await Task.Delay(Idle, token);
        report("idle, % of a core", $"{100 * ((ProcessorTime.Of([_node.Id]) - used) / Idle):0.0}");
        report("idle, memory besides files, MiB", $"{_node.Read("status", "RssAnon") / 1024}");
    }

    /// <returns>The time from a start after SIGKILL to the status of the last workflow.</returns>
    private async Task<TimeSpan> RestartAsync(int count)
    {
        await DisposeAsync();
        var clock = Stopwatch.StartNew();
        _node = WorkflowNode.Start(data, number: 0, nodes: 1, _port, limit);
        var sleeps = await _node.AskAsync(WorkflowNode.Sleeps, [count - 1], token) is [1];
        return sleeps == count > 0 ? clock.Elapsed : throw new InvalidOperationException($"Not {count} workflows sleep.");
    }
}
