using Raft.ReplicatedActors;

namespace Raft.Benchmarks.Counters;

/// <summary>Adds one to a counter.</summary>
internal sealed record Add : ICommand<long>;

/// <summary>The state of a counter.</summary>
/// <param name="Value">The value.</param>
internal sealed record CounterState(long Value = 0);

/// <summary>A counter as a replicated actor.</summary>
internal sealed class Counter : ReplicatedActor<CounterState>
{
    /// <summary>Adds one, and returns the new value.</summary>
    public long Handle(Add add)
    {
        State = new CounterState(State.Value + 1);
        return State.Value;
    }
}
