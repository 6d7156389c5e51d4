using System.CommandLine;
using System.Globalization;
using System.Runtime;

namespace Raft.Benchmarks.Counters;

/// <summary>
/// <c>counter-node</c>: one node, which <see cref="CounterProcess"/> starts. Each line of its input is an order, and each line of
/// its output the answer to one: a number, or why the order failed. It ends with its input.
/// </summary>
internal static class CounterNodeCommand
{
    /// <summary>The name of the command.</summary>
    public const string Name = "counter-node";

    /// <summary>The systems that a node can run, by the name under which their figures are printed.</summary>
    public static readonly IReadOnlyDictionary<string, Func<CounterNode, Task<ICounters>>> Systems =
        new Dictionary<string, Func<CounterNode, Task<ICounters>>>
        {
            [OrleansCounters.Name] = OrleansCounters.StartAsync,
            [ReplicatedCounters.Name] = ReplicatedCounters.StartAsync,
        };

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var system = new Argument<string>("system");
        var node = new Argument<int>("node");
        var firstPort = new Argument<int>("first-port");
        var data = new Argument<string>("data");
        var groups = new Argument<int>("groups");
        var command = new Command(Name, "A node of 'orleans', which starts it.") { system, node, firstPort, data, groups };
        command.Hidden = true;
        command.SetAction(async (parsed, _) =>
        {
            await using var counters = await Systems[parsed.GetValue(system)!](new CounterNode(
                parsed.GetValue(node), parsed.GetValue(firstPort), parsed.GetValue(data)!, parsed.GetValue(groups)));
            while (await Console.In.ReadLineAsync(CancellationToken.None) is { } order)
                Console.WriteLine(await AnswerAsync(counters, order.Split(' ')));
            return 0;
        });
        return command;
    }

    private static async Task<string> AnswerAsync(ICounters counters, string[] order)
    {
        var load = new CounterLoad(counters);
        int[] numbers = [.. order.Skip(1).Select(word => int.Parse(word, CultureInfo.InvariantCulture))];
        try
        {
            var answer = order[0] switch
            {
                CounterOrder.Each => await load.CallEachAsync(numbers[0], numbers[1], numbers[2]),
                CounterOrder.Random => await load.CallRandomAsync(numbers[0], numbers[1], TimeSpan.FromSeconds(numbers[2])),
                CounterOrder.Has => await counters.HasAsync(CounterLoad.NameOf(numbers[0])) ? 1 : 0,
                CounterOrder.UntilAnswered => await AnsweredAsync(load, numbers[0]),
                CounterOrder.Compiled => (long)JitInfo.GetCompilationTime().TotalMilliseconds,
                _ => throw new ArgumentException($"'{order[0]}' is no order."),
            };
            return answer.ToString(CultureInfo.InvariantCulture);
        }
#pragma warning disable CA1031 // Whatever it is: the process that gave the order reports it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            return $"{e.GetType().Name}: {e.Message}".ReplaceLineEndings(" ");
        }
    }

    private static async Task<long> AnsweredAsync(CounterLoad load, int number)
    {
        await load.CallUntilAnsweredAsync(number);
        return 1;
    }
}
