using Raft.Benchmarks.Typed;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Counters;

/// <summary>A node like <see cref="ReplicatedCounters"/> whose counters have an interface.</summary>
internal static class TypedCounters
{
    /// <summary>The name under which the figures are printed.</summary>
    public const string Name = "typed";

    /// <summary>Starts the node.</summary>
    public static Task<ICounters> StartAsync(CounterNode node) => ReplicatedCounters.StartAsync(
        node, actors => actors.Add<TypedCounter>(nameof(Counter)), (client, name) => client.Get<ITypedCounter>(name).Add());
}
