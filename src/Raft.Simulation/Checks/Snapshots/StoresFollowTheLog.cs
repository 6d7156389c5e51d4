using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Tables;

namespace Raft.Simulation.Checks.Snapshots;

/// <summary>
/// A state store has only entries that are committed and in its node's journal, and that journal drops only entries that the
/// store has. So a node loses its state only if a fault has harmed the store or the journal, or for a snapshot that is arriving.
/// A store is deleted only if the node has its entries without it, or needs the room for a newer state.
/// </summary>
internal sealed class StoresFollowTheLog() : Check("state stores follow the log", "docs/design/state-store.md")
{
    private LogIndex _committed;

    /// <inheritdoc/>
    public override void OnStoreCommitted(NodeView node, long id, StoreCommit record)
    {
        Examine();
        var last = record.LastEntry();
        if (node.ArrivingStores.Contains(id))
        {
            if (last.Index > _committed) throw Violated($"entries up to {_committed} are committed", $"{node} gets {last.Index}");
            return;
        }

        if (last.Index > node.State.CommitIndex)
            throw Violated($"{node} has committed up to {node.State.CommitIndex}", $"its state store has entry {last.Index}");
        if (!node.Disk.Log.Contains(last.Index, last.Term))
            throw Violated(
                $"the disk of {node} has entries up to {node.Disk.Log.LastIndex}",
                $"its state store has entry {last.Index} of term {last.Term}, which is not among them");
    }

    /// <inheritdoc/>
    public override void OnWritten(ClusterView cluster, NodeView node, IReadOnlyList<RaftEvent> events)
    {
        foreach (var checkpoint in node.HasHarmedStore ? [] : events.OfType<SnapshotSaved>().Where(saved => saved.Store != 0))
        {
            Examine();
            if (node.StoreOf(checkpoint.Store) is var record && !(record?.Index >= checkpoint.Last.Index.Value))
                throw Violated(
                    $"the state store of {node} has the entries up to {record?.Index ?? 0}",
                    $"its journal has a checkpoint of entry {checkpoint.Last.Index}");
        }
    }

    /// <inheritdoc/>
    public override void OnStoreDeleting(NodeView node, long id, bool isDiskFull)
    {
        Examine();
        if (node.StoreOf(id) is not { } record) return;
        var isOnlyCopy = id == node.Disk.Store || record.Index > node.Disk.Log.LastIndex.Value;
        if (isOnlyCopy && isDiskFull && record.Index <= _committed.Value) node.HasHarmedStore = true;
        else if (isOnlyCopy)
            throw Violated(
                $"{node} has the entries up to {record.Index} only with one of its state stores", "it deletes that store");
    }

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        _committed = LogIndex.Max(_committed, change.After.CommitIndex);
        var isStart = change is { Before.IsRunning: false, After.IsRunning: true };
        if (change.Node is { HasLostState: true, HasHarmedStore: false } node && change.After.IsRunning
            && (isStart || node is { ArrivingStores.Count: 0, Disk.Store: 0 }))
            throw Violated($"no fault has harmed the state store or the journal of {node}", "it has started without its state");
    }
}
