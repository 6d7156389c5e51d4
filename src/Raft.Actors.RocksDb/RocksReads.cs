using Raft.Actors.Stores;

namespace Raft.Actors.RocksDb;

/// <summary>Reads an open database. No iterator outlasts a call, so none can outlast the database.</summary>
internal static unsafe class RocksReads
{
    public static byte[]? Get(nint db, nint options, byte[] key)
    {
        nint error = 0;
        var pinned = Native.GetPinned(db, options, key, (nuint)key.Length, ref error);
        RocksEngine.Check(error);
        if (pinned == 0) return null;
        try
        {
            return Copy(Native.PinnedValue(pinned, out var length), length);
        }
        finally
        {
            Native.PinnedDestroy(pinned);
        }
    }

    /// <param name="db">The database.</param>
    /// <param name="snapshot">Its snapshot; 0 for the newest rows.</param>
    /// <param name="scan">What to read.</param>
    public static StorePage Scan(nint db, nint snapshot, StoreScan scan)
    {
        if (scan.From.AsSpan().SequenceCompareTo(scan.Before) >= 0) return new StorePage([], Rest: null);
        var options = Native.ReadOptionsCreate();
        nint iterator = 0;
        fixed (byte* from = scan.From, before = scan.Before)
        {
            try
            {
                Native.ReadOptionsSetSnapshot(options, snapshot);
                Native.ReadOptionsSetFillCache(options, scan.IsBulk ? (byte)0 : (byte)1);
                Native.ReadOptionsSetIterateLowerBound(options, from, (nuint)scan.From.Length);
                Native.ReadOptionsSetIterateUpperBound(options, before, (nuint)scan.Before.Length);
                return scan.PageOf(RowsOf(iterator = Native.CreateIterator(db, options), scan.IsDescending));
            }
            finally
            {
                if (iterator != 0) Native.IterDestroy(iterator);
                Native.ReadOptionsDestroy(options);
            }
        }
    }

    private static IEnumerable<StoreRow> RowsOf(nint iterator, bool isDescending)
    {
        if (isDescending) Native.IterSeekToLast(iterator);
        else Native.IterSeekToFirst(iterator);
        while (Native.IterValid(iterator) != 0)
        {
            yield return RowAt(iterator);
            if (isDescending) Native.IterPrev(iterator);
            else Native.IterNext(iterator);
        }

        // An iterator that fails looks like one that has reached the end.
        nint error = 0;
        Native.IterGetError(iterator, ref error);
        RocksEngine.Check(error);
    }

    private static StoreRow RowAt(nint iterator) =>
        new(Copy(Native.IterKey(iterator, out var key), key), Copy(Native.IterValue(iterator, out var value), value));

    public static byte[] Copy(byte* bytes, nuint length) => new ReadOnlySpan<byte>(bytes, checked((int)length)).ToArray();
}
