using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Workflows;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Projections;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>The actors of one call of <c>WithReplicatedActors</c>, with the options of the same names.</summary>
/// <param name="Name">The name.</param>
/// <param name="Catalog">The actors.</param>
/// <param name="Receivers">The receivers of their effects.</param>
internal sealed record NamedActors(string Name, ActorCatalog Catalog, IReadOnlyDictionary<string, EffectReceiver> Receivers)
{
    /// <summary>What this process knows of the number of groups. Simulated processes share a catalog, but not this.</summary>
    public GroupCount Count { get; init; } = Catalog.Count;

    public required int MaxGroups { get; init; }

    public required long SplitAtBytes { get; init; }

    public required TimeSpan SplitAfter { get; init; }

    public required TimeSpan StartTimeout { get; init; }

    public required TimeSpan HandlerTimeout { get; init; }

    public required int MaxActiveActors { get; init; }

    public required int RecentCommands { get; init; }

    public required WorkflowSettings Workflows { get; init; }

    public IReadOnlyList<NamedProjection> Projections { get; init; } = [];

    /// <inheritdoc cref="ActorHost.LatestFormat"/>
    public int LatestFormat { get; init; } = Formats.Latest;

    /// <inheritdoc cref="ActorHost.OnRehearsalFailed"/>
    public Action<string>? OnRehearsalFailed { get; init; }

    public HeapBudget Heap { get; init; } = HeapBudget.OfProcess;

    /// <inheritdoc cref="ActorHost.HeldDeliveries"/>
    public int HeldDeliveries { get; init; } = ActorHost.DefaultHeldDeliveries;

    /// <inheritdoc cref="ActorHost.TopicBatch"/>
    public int TopicBatch { get; init; } = ActorHost.DefaultTopicBatch;

    public MoveLimits MoveLimits { get; init; } = MoveLimits.Default;
}
