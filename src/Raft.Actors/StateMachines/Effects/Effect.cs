using Raft.Actors.Protocol;

namespace Raft.Actors.Effects;

/// <summary>
/// A side effect of a command outside the state machine, such as a message, an e-mail or a payment. The state machine emits it
/// with <c>CommandContext.Emit</c>. The leader delivers it after the command is committed, at least once.
/// </summary>
/// <param name="Id">
/// Distinguishes the effect from all others, and is the same at each delivery. Give it to the receiver, who can then ignore what
/// it has already received.
/// </param>
/// <param name="Due">The log time at which the effect becomes due.</param>
/// <param name="Payload">The bytes that the state machine emitted.</param>
public sealed record Effect(Guid Id, TimeSpan Due, ReadOnlyMemory<byte> Payload)
{
    /// <summary>
    /// The cluster that emitted the effect. Log times of different clusters can't be compared, and a cluster from a backup counts
    /// as a different one.
    /// </summary>
    public ClusterId Cluster { get; init; }

    /// <summary>
    /// All effects of the cluster that were due before this log time are delivered. A receiver that remembers ids can forget
    /// those, and ignore an effect that was due earlier: it has already received it.
    /// </summary>
    public TimeSpan DeliveredBefore { get; init; }

    /// <summary>A later span of due times whose effects are all delivered, although an earlier one is stuck.</summary>
    internal (TimeSpan After, TimeSpan Before) DeliveredBetween { get; init; }

    /// <inheritdoc cref="EffectPosition.Number"/>
    internal long Number { get; init; }

    internal EffectPosition Position => new(Due, Number);

    /// <summary>Whether a delivery may have begun before: this leader has tried, or it was due under an earlier one.</summary>
    internal bool IsRepeated { get; init; }

    /// <summary>
    /// The previous effect of its lane, if that is still being delivered. The receiver must not take this one before it.
    /// </summary>
    internal (Guid Id, TimeSpan Due)? After { get; init; }

    /// <summary>Whether both effects have the same id, time and bytes.</summary>
    public bool Equals(Effect? other) =>
        other is not null && Id == other.Id && Due == other.Due && Payload.Span.SequenceEqual(other.Payload.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => Id.GetHashCode();
}
