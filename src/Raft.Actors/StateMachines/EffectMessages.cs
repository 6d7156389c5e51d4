using Akka.Actor;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;

namespace Raft.Actors.StateMachines;

/// <summary>
/// Asks the state machine's actor for effects; <see cref="DueEffects"/> answers. Later <see cref="EffectsEmitted"/> tells the
/// requester, once, that there are more.
/// </summary>
/// <param name="Requester">Receives the answers.</param>
/// <param name="Cluster">The cluster of the node.</param>
/// <param name="Time">The log time.</param>
/// <param name="Wanted">The effects to return.</param>
internal sealed record GetEffects(IActorRef Requester, ClusterId Cluster, TimeSpan Time, WantedEffects Wanted)
{
    /// <summary>The log time at which the leader's term began.</summary>
    public TimeSpan LedSince { get; init; }
}

/// <summary>The effects that a requester has room for.</summary>
/// <param name="Except">Effects that it has had already.</param>
/// <param name="Max">The number of others to return at most.</param>
/// <param name="Again">Effects that it wants to try again.</param>
internal sealed record WantedEffects(IReadOnlySet<Guid> Except, int Max, IReadOnlyList<Guid> Again)
{
    /// <summary>How often the requester has forgotten what it has had.</summary>
    public int Round { get; init; }

    /// <summary>The first effect that it has not read.</summary>
    public EffectPosition From { get; init; }

    /// <summary>Where it also wants a page of effects that it has passed over; null for nowhere.</summary>
    public EffectPosition? BacklogFrom { get; init; }
}

/// <summary>The next effects to deliver.</summary>
/// <param name="Effects">Effects that are due.</param>
/// <param name="NextIn">When to ask again, because another effect becomes due; null if none waits.</param>
internal sealed record DueEffects(IReadOnlyList<Effect> Effects, TimeSpan? NextIn)
{
    /// <summary>The effects to try again; null for one that was withdrawn meanwhile.</summary>
    public IReadOnlyList<(Guid Id, Effect? Effect)> Again { get; init; } = [];

    /// <summary>The <see cref="WantedEffects.Round"/> of the question; null if the answer does not depend on it.</summary>
    public int? Round { get; init; }

    /// <summary>Where the effects were read from; null if the node has read none.</summary>
    public EffectPosition? From { get; init; }

    /// <inheritdoc cref="EffectPage.HasMore"/>
    public bool HasMore { get; init; }

    /// <summary>The page from <see cref="WantedEffects.BacklogFrom"/>.</summary>
    public EffectPage? Backlog { get; init; }
}

/// <summary>Commands have emitted effects.</summary>
internal sealed record EffectsEmitted
{
    public static readonly EffectsEmitted Instance = new();
}

/// <summary>Asks the leader for effects that are due. Other nodes answer with none.</summary>
/// <param name="Wanted">The effects that the sender has room for.</param>
internal sealed record TakeEffects(WantedEffects Wanted);
