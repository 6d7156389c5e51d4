using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Stores;
using Raft.Actors.Tables;

namespace Raft.Actors.Execution;

/// <summary>
/// Measures the room on the disk of a store. Freeing space takes space, because the remaining rows are written again. So a state
/// grows only while there is room for that, and a full disk is a state that deletions end (docs/design/state-store.md).
/// </summary>
internal sealed class StoreRoom(IStoreFolder folder, IOrderedStore store)
{
    /// <summary>More room than this changes no decision.</summary>
    public const long Plenty = 1L << 40;

    /// <summary>The disk is measured again when the changes in memory have grown by this much.</summary>
    private const long StepBytes = 1 << 20;

    /// <summary>
    /// The journal's files still grow by up to this much when writes have stopped, and must not take a merge's room.
    /// </summary>
    private const long JournalBytes = 8 << 20;

    private long _measuredAt;

    /// <summary>The last commit.</summary>
    public StoreCommit Record { get; set; } = new();

    /// <summary>The free bytes beyond those that the next commit and a merge need. Below 0 the state must not grow.</summary>
    public long SpareBytes { get; private set; } = Plenty;

    /// <summary>The size of the rows of the last commit.</summary>
    public long LiveBytes => Record.SnapshotBytes();

    /// <summary>Whether the disk has room to rewrite the store now.</summary>
    public bool FitsMerge => folder.Space.Free >= MergeBytes(buffered: 0);

    public bool IsDue(long buffered) => Math.Abs(buffered - _measuredAt) >= StepBytes;

    /// <param name="buffered">The size of the changes that are not committed.</param>
    public void Measure(long buffered)
    {
        var spare = folder.Space.Free - MergeBytes(buffered) - buffered - Math.Min(LiveBytes / 4, JournalBytes);
        (_measuredAt, SpareBytes) = (buffered, spare < 0 ? spare + store.ScratchBytes : spare);
    }

    /// <summary>Rows that compress well take less than their size.</summary>
    private long MergeBytes(long buffered) => Math.Min(Math.Min(LiveBytes, store.Bytes) + buffered, DiskBudget.MaxMergeBytes);
}
