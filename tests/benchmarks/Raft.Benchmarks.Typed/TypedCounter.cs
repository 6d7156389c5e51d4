using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Typed;

/// <summary>The interface of <see cref="TypedCounter"/>.</summary>
internal interface ITypedCounter : IActor
{
    /// <summary>Adds one, and returns the new value.</summary>
    Task<long> Add();
}

/// <summary>The state of a counter.</summary>
/// <param name="Value">The value.</param>
internal sealed record TypedCounterState(long Value = 0);

/// <summary>The counter of the benchmark, with an interface in place of a record.</summary>
internal sealed class TypedCounter : ReplicatedActor<TypedCounterState>, ITypedCounter
{
    /// <inheritdoc/>
    public async Task<long> Add() => (State = new TypedCounterState(State.Value + 1)).Value;
}
