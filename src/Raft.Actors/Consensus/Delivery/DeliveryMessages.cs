using Akka.Actor;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;

namespace Raft.Actors.Delivery;

/// <summary>
/// Makes this process deliver effects while its node leads. The answer is a <see cref="Status"/> with the actor that does so,
/// which the sender stops in the end.
/// </summary>
/// <param name="Deliver">Delivers an effect.</param>
/// <param name="Calls">What a hold covers besides the effects; null for nothing.</param>
internal sealed record DeliverEffects(Func<Effect, CancellationToken, Task> Deliver, IHeldCalls? Calls = null)
{
    /// <summary>Returns the lane of an effect, or null if it has none; null if no effect has one. It must not throw.</summary>
    public Func<Effect, EffectLane?>? LaneOf { get; init; }
}

/// <summary>The node's role, term or leader has changed.</summary>
/// <param name="Role">Its current role.</param>
internal sealed record NodeHasRole(RaftRole Role);

/// <summary>Asks the delivery for an array of <see cref="FailedEffect"/>, first those that have failed most often.</summary>
/// <param name="Max">The number of effects to return at most.</param>
internal sealed record GetFailedEffects(int Max);

/// <summary>Makes the delivery remove an effect that has failed. The answer says whether it had one.</summary>
/// <param name="Id">The effect.</param>
internal sealed record DropEffect(Guid Id);
