using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>A complete snapshot in the node's journal (Raft §7).</summary>
/// <param name="Last">The last entry that it replaces.</param>
/// <param name="Parts">Where its bytes are.</param>
internal sealed record StoredSnapshot(LogPoint Last, SnapshotParts Parts) : ISnapshotSource
{
    /// <inheritdoc cref="SnapshotSaved.Store"/>
    public long Store { get; init; }

    /// <summary>Whether a state store has the state, so that the parts are of no use to anybody.</summary>
    public bool IsCheckpoint => Store != 0;

    UInt128? ISnapshotSource.Hash => Parts.Hash;

    long ISnapshotSource.NeedsEventsAfter => Parts.Before;

    /// <summary>Total number of bytes.</summary>
    public long Length => Parts.Length;

    /// <summary>The signature of the snapshot; null in a log that is not signed.</summary>
    public SignedHead? Signature { get; init; }

    /// <summary>Whether another snapshot may take this one's place: a newer one, or the same state in another place.</summary>
    public bool IsReplacedBy(LogIndex index, long store) => index > Last.Index || (index == Last.Index && store != Store);

    /// <summary>Reads some parts back from the journal.</summary>
    /// <param name="journal">The journal.</param>
    /// <param name="offset">The first byte that is needed; below <see cref="Length"/>.</param>
    /// <param name="maxParts">Maximum number of parts.</param>
    /// <param name="then">Receives one part or more, of which the first contains that byte. It may throw
    /// <see cref="DamagedJournalException"/>.</param>
    public void Read(DurableJournal journal, long offset, int maxParts, Action<IReadOnlyList<SnapshotPartSaved>> then)
    {
        var (from, to) = Parts.Find(offset, maxParts);
        journal.Read(from, to, events =>
        {
            SnapshotPartSaved[] parts = [.. events.OfType<SnapshotPartSaved>().Where(part => part.Index == Last.Index)];
            if (parts is not [var first, ..] || first.Offset > offset || first.Offset + first.Bytes.Length <= offset)
                throw new DamagedJournalException(from, $"it is not the part of the snapshot at byte {offset}");
            then(parts);
        });
    }
}
