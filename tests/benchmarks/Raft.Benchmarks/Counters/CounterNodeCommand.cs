using System.CommandLine;
using Raft.Benchmarks.Processes;

namespace Raft.Benchmarks.Counters;

/// <summary><c>counter-node</c>: one node of <see cref="CounterCluster"/>. It is a <see cref="Worker"/>.</summary>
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

            // A lambda, because the libraries of an earlier build can't load the class.
            [TypedCounters.Name] = node => TypedCounters.StartAsync(node),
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
            var load = new CounterLoad(counters);
            await Worker.ServeAsync(
                (actors, _) => load.CallRandomAsync(actors), (order, numbers) => ObeyAsync(counters, load, order, numbers));
        });
        return command;
    }

    private static async Task<long[]> ObeyAsync(ICounters counters, CounterLoad load, string order, int[] numbers)
    {
        if (order == CounterOrder.Has) return [await counters.HasAsync(CounterLoad.NameOf(numbers[0])) ? 1 : 0];
        await (order switch
        {
            CounterOrder.Each => load.CallEachAsync(numbers[0], numbers[1], numbers[2]),
            CounterOrder.UntilAnswered => load.CallUntilAnsweredAsync(numbers[0]),
            _ => throw Worker.NoOrder(order),
        });
        return [];
    }
}
