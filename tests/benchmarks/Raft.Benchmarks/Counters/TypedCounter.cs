using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Counters;

/// <summary>The interface of <see cref="TypedCounter"/>.</summary>
internal interface ITypedCounter : IActor
{
    /// <summary>Adds one, and returns the new value.</summary>
    Task<long> Add();
}

/// <summary>The same as <see cref="Counter"/>, with an interface in place of a record.</summary>
internal sealed class TypedCounter : ReplicatedActor<CounterState>, ITypedCounter
{
    /// <summary>The name under which the figures are printed.</summary>
    public const string Name = "typed";

    /// <summary>Starts a node.</summary>
    public static Task<ICounters> StartAsync(CounterNode node) => ReplicatedCounters.StartAsync(
        node, actors => actors.Add<TypedCounter>(nameof(Counter)), (client, name) => client.Get<ITypedCounter>(name).Add());

    /// <inheritdoc/>
    public async Task<long> Add() => (State = new CounterState(State.Value + 1)).Value;
}
