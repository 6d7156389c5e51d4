using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage.Rows;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>What came out of a handler.</summary>
/// <param name="Outcome">The answer.</param>
/// <param name="Change">What a command that succeeded has changed; otherwise null.</param>
/// <param name="State">The actor's state after that change.</param>
internal readonly record struct Handled(Outcome Outcome, ActorChange? Change = null, ReadOnlyMemory<byte> State = default)
{
    /// <summary>The type and the message of an exception, which callers are not told; null if there was none.</summary>
    public string? Error { get; init; }

    /// <summary>The exception with where it came from, which is never stored; null if the outcome says all.</summary>
    public string? Explanation { get; init; }

    /// <summary>The stored collections of that state; null for none.</summary>
    public ActorRows? Rows { get; init; }
}
