using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Snapshots;

/// <summary>
/// All parts of a snapshot are on disk before the event that completes it, a snapshot is newer than the one before it, and only
/// events before its first part are deleted (Raft §7). So at any time the disk has one complete snapshot and everything after
/// it.
/// </summary>
internal sealed class SnapshotsAreWhole() : Check("snapshots are whole", "Raft §7, hazards 16 to 18")
{
    private readonly PerNode<Journal> _journals = new();

    /// <inheritdoc/>
    public override void OnEventWritten(ClusterView cluster, NodeView node, RaftEvent e)
    {
        var journal = _journals[node];
        journal.Events++;
        if (e is SnapshotPartSaved part) journal.Take(part);
        else if (e is SnapshotEntriesSaved kept) journal.Kept += kept.Entries.Count;
        else if (e is SnapshotSaved saved) Take(node, journal, saved);
    }

    /// <inheritdoc/>
    public override void OnDeleted(ClusterView cluster, NodeView node, long toSequenceNr)
    {
        Examine();
        var journal = _journals[node];
        if (toSequenceNr >= journal.FirstNeeded)
            throw Violated(
                $"the newest complete snapshot on the disk of {node} begins with event {journal.FirstNeeded}",
                $"its events up to {toSequenceNr} were deleted");
    }

    private void Take(NodeView node, Journal journal, SnapshotSaved saved)
    {
        Examine();
        if (journal.Index != saved.Last.Index || journal.Bytes != saved.Bytes)
            throw Violated(
                $"the disk of {node} has {journal.Bytes} bytes of a snapshot up to entry {journal.Index}",
                $"its last event names {saved.Bytes} bytes of one up to entry {saved.Last.Index}");
        if (saved.Kept is { } kept && kept != journal.Kept)
            throw Violated(
                $"the disk of {node} has {journal.Kept} entries that a snapshot up to entry {journal.Index} keeps",
                $"its last event names {kept} entries");
        if (saved.Last.Index < journal.Newest || (saved.Last.Index == journal.Newest && saved.Store == journal.Store))
            throw Violated(
                $"the disk of {node} has a snapshot up to entry {journal.Newest}",
                $"one up to {saved.Last.Index} took its place");
        (journal.Newest, journal.Store, journal.FirstNeeded) = (saved.Last.Index, saved.Store, journal.FirstPart);
    }

    private sealed class Journal
    {
        /// <summary>The number of events so far, deleted ones included.</summary>
        public long Events { get; set; }

        /// <summary>The snapshot whose parts are being written, and its first part.</summary>
        public LogIndex Index { get; private set; }

        public long Bytes { get; private set; }

        public long FirstPart { get; private set; }

        /// <summary>The number of entries that the snapshot writes again.</summary>
        public long Kept { get; set; }

        /// <summary>The newest complete snapshot, and its first part.</summary>
        public LogIndex Newest { get; set; }

        /// <summary>The same state may move between the journal and a state store.</summary>
        public long Store { get; set; }

        public long FirstNeeded { get; set; } = 1;

        public void Take(SnapshotPartSaved part)
        {
            if (part.Offset == 0) (Index, Bytes, Kept, FirstPart) = (part.Index, 0, 0, Events);
            if (part.Index == Index && part.Offset == Bytes) Bytes += part.Bytes.Length;
        }
    }
}
