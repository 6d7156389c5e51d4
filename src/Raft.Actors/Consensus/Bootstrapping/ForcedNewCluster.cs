using Akka.Event;
using Raft.Actors.Applying;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.Snapshots;
using Raft.Actors.State;
using Raft.Actors.Storage;

namespace Raft.Actors.Bootstrapping;

/// <summary>
/// Continues the state as the only voter of a new cluster, because a majority of the old one is gone for good
/// (docs/design/lost-journals.md). The node applies its whole log and saves the state as a snapshot at the start of a
/// <see cref="NewHistory"/>. The one event that completes the snapshot also names the new cluster, so a crash leaves either the
/// old cluster or the new one. Nodes of the old cluster that return are refused by the cluster's id. <c>serve</c> makes the node
/// a follower of the new cluster.
/// </summary>
internal sealed class ForcedNewCluster(
    NodeContext node, RaftState state, StateMachineLink machine, NodeSnapshots snapshots, LogCompaction compaction, Action serve)
{
    private bool _isFromStore;
    private RestoreOrigin? _origin;

    /// <summary>The journal has a whole restore, whose base names the new cluster and its members.</summary>
    public void OnReplayed(RestoreCompleted restore)
    {
        var recovery = new ClusterRecovery(state.Cluster, [.. state.Members.Current.All.Select(member => member.Node)]);
        state.DueRestore = recovery with { IndexFloor = restore.IndexFloor, TermFloor = restore.TermFloor };
        (state.IsRestoreCutOff, _origin) = (false, restore.Origin);
    }

    /// <summary>A recovery that the journal has is refused at most starts, and nobody needs to know.</summary>
    public void WarnIfRefused()
    {
        if (node.Settings.Recovery is { Refusal: { } why } recovery && recovery.IsDue(node.Id, state.Cluster))
            node.Logger.Warning(
                "{Node} does not recover group {Group} as cluster {Cluster}, because {Reason}. If the other nodes run a newer "
                + "cluster, start this one with an empty journal. Recover anew only if no cluster has a majority.",
                node.Id, node.Settings.Group, recovery.Cluster, why);
    }

    /// <summary>
    /// A store has entries that the journal has lost, so it takes the place of the log until the snapshot does.
    /// </summary>
    public void ContinueFromStore(LogPoint last)
    {
        machine.RecoverAhead();
        _isFromStore = true;
        state.Log.Restart(last);
        (state.CommitIndex, state.Term) = (last.Index, last.Term > state.Term ? last.Term : state.Term);
    }

    /// <summary>Applies the rest of the log, and takes the snapshot.</summary>
    public void Begin()
    {
        var (log, history) = (state.Log, new NewHistory(node.WallClock, state.DueRecovery!.Floor));
        if (history.Problem is { } problem) throw new NodeHaltedException($"the recovery has not begun. {problem}");
        if (history.WarningAfter(log.LastIndex, state.Term) is { } warning) node.WarnOnce(warning);
        if (state.CommitIndex < log.LastIndex) machine.Apply(log.Range(state.CommitIndex.Next(), log.LastIndex), []);

        // All entries of a restore are committed, so its state store can go on, instead of being copied into a new one.
        if (state.DueRestore is not null && !_isFromStore)
        {
            state.RenumberedTo = history.StartOf(log.Last, state.Term, state.Cluster);
            machine.Renumber(state.RenumberedTo.Value);
        }

        snapshots.Begin();
    }

    /// <summary>The parts of the snapshot are on disk.</summary>
    public void BeginNewLog(ClusterRecovery recovery, SnapshotSaving saving)
    {
        state.Members.Restart(EnterCluster(recovery), incarnations: []);
        (state.Term, state.VotedFor, state.CommitIndex) = (saving.Last.Term, null, saving.Last.Index);
        state.Log.Restart(saving.Last);
        var snapshot = compaction.OwnSnapshot(saving);
        if (state.RenumberedTo is null) machine.Install(snapshot);
        else if (_origin is not null)
            node.Settings.Attached.Archiving?.Restored[node.Settings.Group] = new(_origin, state.Cluster, saving.Last);
        (state.DueRestore, state.RenumberedTo) = (null, null);
        compaction.Complete(snapshot, saving.ReplacedTo, kept: null, saving.Began);
        serve();
    }

    /// <summary>Without a snapshot the log can have no gap, and would use indexes again that clients hold as tokens.</summary>
    public NodeHaltedException WithoutSnapshot(string reason) => new(
        $"the recovery needs a snapshot, and the state machine could not write one: {reason.TrimEnd('.')}. The journal still "
        + $"belongs to cluster {state.Cluster}. Keep it, fix the state machine, and recover again. If its state store is "
        + "damaged, the next recovery says what to do.");

    private ClusterConfiguration EnterCluster(ClusterRecovery recovery)
    {
        var cluster = recovery.IdOf(state.DueRecoveryNumber);
        var members = MembersPlan.Recover(state.Members.Self, recovery.Others.Where(other => other != node.Id));
        if (state.DueRestore is null)
            node.Logger.Warning(
                "{Node} continues cluster {Former} as cluster {Cluster} of {Members}", node.Id, state.Cluster, cluster, members);
        state.Members.Recover(cluster, state.DueRecoveryNumber);
        return members;
    }
}
