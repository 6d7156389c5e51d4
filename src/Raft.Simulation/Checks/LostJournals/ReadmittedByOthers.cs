using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;

namespace Raft.Simulation.Checks.LostJournals;

/// <summary>
/// A node is readmitted only when the entry that names its journal is on its own disk and on the disks of a majority without it
/// (docs/design/lost-journals.md). Then every majority that could elect a candidate with one of the node's lost votes has a newer
/// log than the candidate. No snapshot takes the readmission back.
/// </summary>
internal sealed class ReadmittedByOthers()
    : Check("readmitted by others", "docs/design/lost-journals.md; Michael et al., DISC 2017")
{
    private NodeView? _rewritten;

    /// <inheritdoc/>
    public override void OnDiskLost(ClusterView cluster, NodeView node) => _rewritten = node;

    /// <inheritdoc/>
    public override void OnWritten(ClusterView cluster, NodeView node, IReadOnlyList<RaftEvent> events)
    {
        // The events that remain after a loss were checked when they were first written.
        if (_rewritten == node)
        {
            _rewritten = null;
            return;
        }

        for (var i = 0; i < events.Count; i++)
        {
            if (events[i] is Readmitted) Compare(cluster, node);
            if (events[i] is SnapshotSaved { AwaitsReadmission: true } && !node.Disk.AwaitsReadmission
                && !events.Skip(i).Any(later => later is Readmitted))
                throw Violated($"the journal of {node} says that it was readmitted", "a later snapshot says that it still waits");
        }
    }

    private void Compare(ClusterView cluster, NodeView node)
    {
        Examine();
        (LogEntry Entry, Agreement Others)? newest = null;
        foreach (var entry in Naming(node))
        {
            var others = Disks.HoldingCommitted(cluster, node, entry.Index, entry.Term, except: node);
            if (others.IsQuorum) return;
            newest ??= (entry, others);
        }

        throw newest is { } found
            ? Violated(
                $"{found.Others} disks without that of {node} have entry {found.Entry.Index}, which readmits it",
                $"{node} takes part again")
            : Violated($"no entry on the disk of {node} names its journal {node.Disk.Self?.Journal}", $"{node} takes part again");
    }

    /// <summary>Returns the entries that name the node's journal, the newest first. A change of the members names all.</summary>
    private static IEnumerable<LogEntry> Naming(NodeView node)
    {
        var log = node.Disk.Log;
        for (var index = log.LastIndex; index >= log.FirstIndex; index = index.Previous())
        {
            if (log[index].Kind == EntryKind.Readmission && Incarnation.Decode(log[index].Command.Span) == node.Disk.Self)
                yield return log[index];
            else if (log[index].Kind == EntryKind.Configuration
                && MembersCodec.Decode(log[index].Command) is { } members && node.Disk.IsNamedBy(members))
                yield return log[index];
        }
    }
}
