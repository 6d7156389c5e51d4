using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Delivery;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>The groups NAME-0, NAME-1, … as a real or a simulated process gives them to what runs on them.</summary>
internal interface IHostedSet
{
    /// <summary>The settings that the groups share. Reading them may start the first group.</summary>
    RaftSettings Settings { get; }

    string NameOf(int number);
}

/// <summary>A set that keeps its number of groups, and has a replica of each in every process.</summary>
internal interface IFixedSet : IHostedSet
{
    /// <summary>Returns the process's client of a group, and starts the group if necessary.</summary>
    IRaftClient ClientOf(int number);

    /// <summary>Asks this process's replica of a group.</summary>
    /// <exception cref="RaftGroupException">The replica is down, or does not answer in time.</exception>
    Task<NodeStatus> GetStatusAsync(int number, TimeSpan timeout);

    /// <summary>Returns the voters of the first group, and whether they are those with which it was formed.</summary>
    /// <exception cref="RaftUnavailableException">The group has no leader.</exception>
    Task<(IReadOnlyList<NodeId> Voters, bool AreFirst)> FindVotersAsync(CancellationToken cancellationToken);

    /// <summary>Delivers the effects of a group whenever this process leads it.</summary>
    Task DeliverAsync(int number, DeliverEffects effects);
}

/// <summary>A set that can grow, and whose replicas come and go.</summary>
internal interface IPlacedSet : IHostedSet, IGroupSet
{
    /// <summary>Delivers the effects of each group whenever this process leads it, also with replicas that come later.</summary>
    void DeliverFromEachReplica(Func<int, DeliverEffects> effectsOf);

    /// <summary>Waits for a condition on <see cref="IGroupSet.Count"/> or <see cref="IGroupSet.Note"/>.</summary>
    Task WhenAsync(Func<bool> isMet, CancellationToken cancellationToken);

    /// <summary>Reads linearizably whether a program has named the second group, so that no split has added it.</summary>
    /// <exception cref="RaftClientException">The system group does not answer.</exception>
    Task<bool> BeganWithSeveralAsync(CancellationToken cancellationToken);
}

/// <summary>The replicas of a set in a real process.</summary>
internal interface ILocalReplicas
{
    /// <summary>A replica that every process has, through which this one reaches the others.</summary>
    RaftGroup Permanent { get; }

    /// <summary>Returns the replica of a group, which must run here.</summary>
    RaftGroup ReplicaOf(int number);
}
