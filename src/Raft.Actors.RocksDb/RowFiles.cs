using System.Runtime.InteropServices;

namespace Raft.Actors.RocksDb;

/// <summary>A file with rows of a database.</summary>
internal sealed record RowFile(string Name, int Level, long Bytes, long Deletions, byte[] FirstKey, byte[] LastKey);

/// <summary>The files of a database at one moment, by level and then by key.</summary>
internal sealed class RowFiles(IReadOnlyList<RowFile> files)
{
    private const long SmallBytes = 2 << 20;

    /// <summary>So many small neighbours are merged. Fewer would write the same rows again too often.</summary>
    private const int SmallFiles = 16;

    /// <summary>A scan takes about a millisecond to pass over so many deleted rows.</summary>
    private const int ManyDeletions = 10_000;

    /// <summary>A merge of one file with those below it writes about this much, if the file was cut for that.</summary>
    private const long StepBytes = 128 << 20;

    private static readonly Comparer<byte[]> ByBytes = Comparer<byte[]>.Create(static (a, b) => a.AsSpan().SequenceCompareTo(b));

    public IReadOnlyList<RowFile> All => files;

    public static unsafe RowFiles Of(nint db)
    {
        var listed = Native.LiveFiles(db);
        try
        {
            var found = new RowFile[Native.LiveFilesCount(listed)];
            for (var i = 0; i < found.Length; i++)
                found[i] = new RowFile(
                    Marshal.PtrToStringUTF8(Native.LiveFileName(listed, i))!,
                    Native.LiveFileLevel(listed, i),
                    (long)Native.LiveFileSize(listed, i),
                    (long)Native.LiveFileDeletions(listed, i),
                    RocksReads.Copy(Native.LiveFileFirstKey(listed, i, out var first), first),
                    RocksReads.Copy(Native.LiveFileLastKey(listed, i, out var last), last));
            return new RowFiles([.. found.OrderBy(file => file.Level).ThenBy(file => file.FirstKey, ByBytes)]);
        }
        finally
        {
            Native.LiveFilesDestroy(listed);
        }
    }

    /// <summary>
    /// Returns the keys of each file above the last level with many deletions in a small part of the store. Each scan passes
    /// over them until they are merged, as at the front of a queue.
    /// </summary>
    public IEnumerable<(byte[] First, byte[] Last)> DenseDeletions() => files
        .Where(file => file.Deletions >= ManyDeletions && file.Level < files[^1].Level && BytesOverlapping(file) <= StepBytes)
        .Select(file => (file.FirstKey, file.LastKey));

    /// <summary>
    /// Returns the keys of each long run of small files of one table. RocksDB merges only files that overlap, and appended rows
    /// overlap with nothing.
    /// </summary>
    public IEnumerable<(byte[] First, byte[] Last)> SmallRuns()
    {
        for (int first = 0, end; first < files.Count; first = Math.Max(end, first + 1))
        {
            var (level, table) = (files[first].Level, files[first].FirstKey[0]);
            end = first;
            while (end < files.Count && files[end] is { Bytes: < SmallBytes } next
                && (next.Level, next.LastKey[0]) == (level, table))
                end++;
            if (level > 0 && end - first >= SmallFiles) yield return (files[first].FirstKey, files[end - 1].LastKey);
        }
    }

    /// <summary>Returns the names of the newest small files of level 0, up to a total size; none if they are few.</summary>
    public string[] NewestSmall(long maxBytes)
    {
        string[] names = [.. files.Where(file => file.Level == 0)
            .OrderByDescending(file => file.Name.Length).ThenByDescending(file => file.Name, StringComparer.Ordinal)
            .TakeWhile(file => file.Bytes < SmallBytes && (maxBytes -= file.Bytes) >= 0).Select(file => file.Name)];
        return names.Length >= SmallFiles ? names : [];
    }

    /// <summary>
    /// Returns the keys, in order, at which new files should end so that they can be merged in steps. A file of scattered
    /// deletions overlaps with the whole store, and its merge would need room for all remaining rows.
    /// </summary>
    public byte[][] Steps()
    {
        var (steps, bytes) = (new List<byte[]>(), 0L);
        foreach (var file in files.Where(file => file.Level == files[^1].Level))
        {
            if (bytes >= StepBytes) steps.Add(file.FirstKey);
            bytes = (bytes >= StepBytes ? 0 : bytes) + file.Bytes;
        }

        return [.. steps];
    }

    /// <summary>Returns the first of some keys, which are in order, that is above another; null if there is none.</summary>
    public static byte[]? After(byte[] key, byte[][] keys) =>
        keys.ElementAtOrDefault(Array.BinarySearch(keys, key, ByBytes) is var at && at >= 0 ? at + 1 : ~at);

    private long BytesOverlapping(RowFile file) => files
        .Where(other => ByBytes.Compare(other.FirstKey, file.LastKey) <= 0 && ByBytes.Compare(other.LastKey, file.FirstKey) >= 0)
        .Sum(other => other.Bytes);
}
