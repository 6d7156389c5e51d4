using Raft.Actors.Clients;
using Raft.Actors.Delivery;
using Raft.Actors.Placement;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Slots;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>All that differs between actors in <see cref="FixedActorGroups"/> and in <see cref="PlacedActorGroups"/>.</summary>
internal interface IActorGroups
{
    IHostedSet Set { get; }

    /// <summary>What this process has heard of the owners of slots.</summary>
    SlotRoutes Routes { get; }

    /// <summary>No group has this number or a higher one. It is valid once the number of first groups is known.</summary>
    int Limit { get; }

    /// <exception cref="InvalidOperationException">The slots of these groups can't move.</exception>
    ActorSlots Slots { get; }

    /// <exception cref="RequestRefusedException">This process can't reach such a group.</exception>
    IRaftClient ClientOf(int group);

    /// <summary>Adds what a state machine needs in such a group. It starts nothing.</summary>
    ActorHost Complete(ActorHost host);

    /// <summary>Says whether a service whose first group is empty began with several all the same.</summary>
    Task<bool> BeganWithSeveralAsync(CancellationToken cancellationToken);

    /// <summary>Compares the options with the data that the process has at its start.</summary>
    /// <exception cref="ActorDefinitionException">They don't fit.</exception>
    Task CheckOwnDataAsync();

    /// <summary>Begins the work of the process as a leader, above all the delivery of each group's effects.</summary>
    void Start(Func<int, DeliverEffects> effectsOf);
}
