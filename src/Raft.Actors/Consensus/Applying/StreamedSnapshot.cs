using System.Buffers.Binary;
using Raft.Actors.Events;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;
using Raft.Actors.Stores;
using Raft.Actors.Tables;

namespace Raft.Actors.Applying;

/// <summary>
/// The last commit of a state store as a snapshot in the format of all releases. It is read on demand from a view, away from the
/// node and the state machine.
/// </summary>
internal sealed class StreamedSnapshot : ISnapshotSource
{
    private const int PartsPerPage = 4;

    private readonly IOrderedStore _store;
    private readonly IStoreView _view;
    private readonly SnapshotPages _pages;
    private readonly StoreTurns _turns;
    private readonly int _partBytes;

    /// <exception cref="IOException">The store can't be read.</exception>
    public StreamedSnapshot(IOrderedStore store, StoreTurns turns, int partBytes)
    {
        (_store, _view, _turns, _partBytes) = (store, store.OpenView(), turns, partBytes);
        var record = CommitRows.RecordIn(_view)!;
        (Last, _pages) = (record.LastEntry(), new SnapshotPages(_view, record, PartsPerPage * partBytes));
    }

    public LogPoint Last { get; }

    public long Length => _pages.Length;

    public UInt128? Hash => null;

    public UInt128? LateHash { get; private set; }

    public long NeedsEventsAfter => long.MaxValue;

    public bool IsInStore => true;

    public bool IsGone { get; private set; }

    public void Read(DurableJournal journal, long offset, int maxParts, Action<IReadOnlyList<SnapshotPartSaved>> then)
    {
        ReadOnlyMemory<byte> bytes = default, hash = default;
        void ReadPage()
        {
            bytes = _pages.Read(offset);
            if (offset + bytes.Length == Length) hash = _pages.Read(Length);
        }

        _turns.Run(ReadPage, failure =>
        {
            IsGone |= failure is ObjectDisposedException;
            if (IsGone) return;
            if (failure is DamagedStoreException) _store.MarkDamaged(failure.Message);
            if (failure is not null) throw StateLostException.OfStore(failure);
            if (!hash.IsEmpty) LateHash = BinaryPrimitives.ReadUInt128LittleEndian(hash.Span);
            then([.. PartsOf(offset, bytes).Take(maxParts)]);
        });
    }

    public void Release() => _view.Dispose();

    private IEnumerable<SnapshotPartSaved> PartsOf(long offset, ReadOnlyMemory<byte> bytes)
    {
        for (var at = 0; at < bytes.Length; at += _partBytes)
            yield return new SnapshotPartSaved(Last.Index, offset + at, bytes.Slice(at, Math.Min(_partBytes, bytes.Length - at)));
    }
}
