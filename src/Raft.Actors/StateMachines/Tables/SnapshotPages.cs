using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Stores;

namespace Raft.Actors.Tables;

/// <summary>
/// Reads a view of a store as a snapshot, from any offset. Its hash is known only at its end, so it follows the last byte. Any
/// thread may read.
/// </summary>
/// <param name="view">The view.</param>
/// <param name="record">Its last commit.</param>
/// <param name="pageBytes">How many bytes are read from the store at once.</param>
internal sealed class SnapshotPages(IStoreReader view, StoreCommit record, int pageBytes)
{
    /// <summary>The keys at which so many of the last pages begin are kept, and for good that of one page in as many.</summary>
    private const int RecentPages = 256;

    private readonly Lock _lock = new();
    private readonly SortedList<long, (long Number, Place Place)> _starts = new() { [0] = (0, StartOf(range: 0)!.Value) };
    private readonly Queue<long> _recent = new();
    private readonly XxHash128 _hash = new();
    private readonly RowSums _sums = new();
    private (long Offset, ReadOnlyMemory<byte> Bytes) _page;
    private long _hashed;

    /// <summary>The size of the snapshot, without its hash.</summary>
    public long Length { get; } = record.SnapshotBytes();

    /// <summary>Returns the bytes from an offset to the end of their page; the hash from <see cref="Length"/> on.</summary>
    /// <exception cref="DamagedStoreException">The rows are not those that were committed.</exception>
    public ReadOnlyMemory<byte> Read(long offset)
    {
        lock (_lock)
        {
            while (offset < Length ? offset < _page.Offset || offset >= _page.Offset + _page.Bytes.Length : _hashed < Length)
                ReadPageBefore(Math.Min(offset, Length - 1));
            if (_hashed == Length && _sums.Hash != record.RowHash + record.OwnHash) throw Mismatch();
            if (offset < Length) return _page.Bytes[(int)(offset - _page.Offset)..];
            var hash = new byte[SnapshotBytes.HashBytes];
            BinaryPrimitives.WriteUInt128LittleEndian(hash, _hash.GetCurrentHashAsUInt128());
            return hash.AsMemory((int)(offset - Length));
        }
    }

    private static Place? StartOf(int range) =>
        range < CommitRows.Snapshot.Count ? new Place(range, CommitRows.Snapshot[range].From) : null;

    private static DamagedStoreException Mismatch() => new("its rows are not those that were committed");

    /// <summary>Reads the last page whose start is known and not after an offset, and so learns where the next begins.</summary>
    private void ReadPageBefore(long offset)
    {
        var at = _starts.Count - 1;
        while (_starts.GetKeyAtIndex(at) > offset) at--;
        var (start, (number, place)) = (_starts.GetKeyAtIndex(at), _starts.GetValueAtIndex(at));
        var (rows, next) = ReadPageAt(place);
        var bytes = new ArrayBufferWriter<byte>(Math.Max(1, rows.Sum(row => row.Value.Length)));
        foreach (var row in rows) bytes.Write(row.Value);
        var end = start + bytes.WrittenCount;
        if (end > Length || (end < Length && next is null)) throw Mismatch();
        _page = (start, bytes.WrittenMemory);
        if (start == _hashed)
        {
            foreach (var row in rows.Where(row => row.Key[0] > 0)) _sums.Add(row.Value);
            _hash.Append(bytes.WrittenSpan);
            _hashed = end;
        }

        if (end == Length || !_starts.TryAdd(end, (number + 1, next!.Value)) || (number + 1) % RecentPages == 0) return;
        _recent.Enqueue(end);
        if (_recent.Count > RecentPages) _starts.Remove(_recent.Dequeue());
    }

    /// <returns>The rows, and where the next page begins; null after the last.</returns>
    private (List<StoreRow> Rows, Place? Next) ReadPageAt(Place first)
    {
        var (rows, next, left) = (new List<StoreRow>(), (Place?)first, (long)pageBytes);
        while (next is var (range, key) && left > 0)
        {
            var page = view.Scan(CommitRows.Snapshot[range] with { From = key, MaxBytes = (int)left });
            rows.AddRange(page.Rows);
            left -= page.Rows.Sum(row => (long)row.Value.Length);
            next = page.Rest is { } rest ? new Place(range, rest.From) : StartOf(range + 1);
        }

        return (rows, next);
    }

    /// <summary>A key in one of the ranges of <see cref="CommitRows.Snapshot"/>.</summary>
    private readonly record struct Place(int Range, byte[] Key);
}
