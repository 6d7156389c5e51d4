using Akka.Actor;
using Raft.Actors.Bootstrapping;
using Raft.Actors.Proposals;
using Raft.Actors.Protocol;
using Raft.Actors.Reconfiguration;
using Raft.Actors.Replication;
using Raft.Actors.Snapshots;

namespace Raft.Actors.Nodes;

/// <summary>What the nodes of one process share, whatever their groups.</summary>
/// <param name="heap">The budget of the process.</param>
internal sealed class SharedByNodes(HeapBudget heap) : IExtension
{
    /// <summary>The turns in which they take snapshots.</summary>
    public SnapshotTurns Turns { get; } = new();

    /// <summary>The size of the commands that the leaders among them have accepted.</summary>
    public PendingBytes Pending { get; } = new(heap);

    /// <summary>The nodes that the leaders among them have found near.</summary>
    public NearNodes Near { get; } = new();

    /// <summary>How often those without a cluster repeat their messages.</summary>
    public BootstrapPace Bootstraps { get; } = new();

    /// <summary>When those without a leader last said whom they wait for.</summary>
    public MissingVoterReports MissingVoters { get; } = new();
}
