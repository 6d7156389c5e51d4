using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>What placement needs of its process, which is real or simulated.</summary>
internal interface IPlacedProcess : IFollowingProcess
{
    /// <summary>A clock that never goes back.</summary>
    TimeSpan Now { get; }

    /// <summary>The processes that have an address.</summary>
    IReadOnlyList<RaftMember> Known { get; }

    /// <summary>The groups that the program names, as entries that the catalogue does not have yet.</summary>
    IReadOnlyList<CatalogEntry> OfProgram { get; }

    /// <summary>The groups that the program starts by itself, outside the catalogue, except the system group.</summary>
    IEnumerable<GroupId> Uncataloged => [];

    /// <summary>Returns what the process knows of itself.</summary>
    ProcessFacts Describe();

    /// <summary>Returns how many voters a group should have.</summary>
    int ReplicasOf(CatalogEntry entry);

    /// <summary>Returns since when Akka.Cluster has missed a process; null if it does not.</summary>
    TimeSpan? MissedSince(NodeId node);

    /// <summary>Returns whether the process has data of a group whose node does not run.</summary>
    Task<bool> HasJournalAsync(CatalogEntry entry);

    /// <summary>Returns the cluster of its journal of a group whose node does not run; null if that has none.</summary>
    Task<ClusterId?> ClusterOfJournalAsync(CatalogEntry entry);

    /// <summary>Adds an address to <see cref="Known"/>, unless that has the process or the address.</summary>
    void Learn(RaftMember process);

    /// <summary>Starts the process's node of a group, or something that says why there is none.</summary>
    /// <param name="entry">The group.</param>
    /// <param name="first">The members that the planner chose to bootstrap the group; empty if the node is not one.</param>
    /// <param name="guarded">Adds to the node's settings what it has to ask the reconciler.</param>
    Task StartAsync(CatalogEntry entry, IReadOnlyList<RaftMember> first, Func<RaftSettings, RaftSettings> guarded);

    /// <summary>Stops what <see cref="StartAsync"/> has started. If it fails, call it again.</summary>
    Task StopAsync(CatalogEntry entry);

    /// <summary>Deletes the process's journal of a group whose node does not run. If it fails, call it again.</summary>
    Task DeleteJournalAsync(CatalogEntry entry);

    /// <summary>Notes for the doctor that the journal of a group stays, although its node no longer runs.</summary>
    void KeepJournal(CatalogEntry entry)
    {
    }

    /// <summary>Frees what the process keeps in memory of a dropped group whose node does not run.</summary>
    void Forget(CatalogEntry entry)
    {
    }

    /// <summary>Asks a node; the answer is null if none came in time.</summary>
    Task<object?> AskNodeAsync(GroupId group, NodeId node, object message, TimeSpan timeout);

    /// <summary>Sends a message, which may get lost, to <see cref="SystemGroupRecovery.OnNews"/> of a process.</summary>
    void Tell(NodeId process, ClusterRecovers news);

    /// <summary>Asks a process for its report; the answer is null if none came in time.</summary>
    Task<ProcessReport?> AskProcessAsync(NodeId node, TimeSpan timeout);

    /// <summary>Sends a message, which may get lost, to <see cref="SystemGroupRecovery.OnRequest"/> of a process.</summary>
    void RequestRecovery(NodeId survivor, RecoverSystemGroup request);

    /// <summary>Restarts the node of the system group with a recovery, and directs its clients to the new cluster.</summary>
    Task RecoverAsync(ClusterRecovery recovery);

    /// <summary>Restarts that node with an emptied journal, and directs the process's clients to a cluster.</summary>
    Task RejoinAsync(ClusterId cluster);
}
