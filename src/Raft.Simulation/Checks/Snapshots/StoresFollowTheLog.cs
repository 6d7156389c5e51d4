using Raft.Actors.Events;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Tables;

namespace Raft.Simulation.Checks.Snapshots;

/// <summary>
/// A state store has only entries that are committed and in its node's journal, and that journal drops only entries that the
/// store has. So a node loses its state only if a fault has harmed the store or the journal.
/// </summary>
internal sealed class StoresFollowTheLog() : Check("state stores follow the log", "docs/design/state-store.md")
{
    /// <inheritdoc/>
    public override void OnStoreCommitted(NodeView node, StoreCommit record)
    {
        Examine();
        var last = record.LastEntry();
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
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        if (change.Node is { HasLostState: true, HasHarmedStore: false } node && change.After.IsRunning)
            throw Violated($"no fault has harmed the state store or the journal of {node}", "it has started without its state");
    }
}
