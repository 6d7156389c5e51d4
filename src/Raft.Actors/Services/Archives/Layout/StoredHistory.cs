using Raft.Actors.Protocol;
using Raft.Actors.Serialization;

namespace Raft.Actors.Archives.Layout;

/// <summary>The objects of one history. Thread-safe.</summary>
internal sealed class StoredHistory(Bucket bucket, HistoryMark mark)
{
    /// <summary>The store, with the history's key if that is known.</summary>
    public Bucket Bucket { get; } = bucket.With(mark.KeyId);

    public HistoryMark Mark => mark;

    public int Number => mark.Number;

    public HistoryName Name => new(mark.Number, mark.Began);

    /// <summary>Why its objects can't be read, as a sentence; null if they can.</summary>
    public string? WhyUnreadable => mark.FirstGroup is null ? $"The object {ObjectNames.Mark(Number)} is missing or damaged."
        : mark.KeyId == Bucket.KeyId ? null
        : mark.KeyId.Length == 0 ? $"History {Number} is not encrypted: leave the key out."
        : Bucket.KeyId.Length == 0 ? $"History {Number} is encrypted, and needs its key."
        : $"History {Number} has another key. Give that as the key, or as the old key.";

    /// <summary>Itself as a node reads it, which needs no key for plain objects; null if it can't be read.</summary>
    public StoredHistory? Readable =>
        (mark.KeyId.Length == 0 ? new StoredHistory(Bucket.Plain, mark) : this) is { WhyUnreadable: null } own ? own : null;

    /// <summary>Whether its service has taken the place of another history's.</summary>
    public bool Succeeds(StoredHistory other) => mark.IsSuccessor && other.Number < Number && !mark.Others.Contains(other.Number);

    /// <summary>Returns the last segment that another history had when this one replaced it; null if it does not say.</summary>
    public long? EndOf(HistoryName other) =>
        mark.Replaces.FirstOrDefault(former => RaftCodec.FromProto(former.Name) == other)?.LastSegment;

    /// <summary>
    /// Whether the store still has this history. After a mount or an unmount it may have none, or another with the same number.
    /// </summary>
    public async Task<bool> IsThereAsync(CancellationToken stop) =>
        mark.Equals(await ReadMarkAsync(Bucket, Number, stop).ConfigureAwait(false));

    /// <summary>Returns all histories at an address, the oldest first.</summary>
    public static async Task<List<StoredHistory>> ListAsync(Bucket bucket, CancellationToken stop)
    {
        List<StoredHistory> all = [];
        await foreach (var (name, _) in bucket.ListAsync(ObjectNames.Marks, stop).ConfigureAwait(false))
        {
            if (ObjectNames.HistoryOf(name) is { } number)
                all.Add(new StoredHistory(bucket, await ReadMarkAsync(bucket, number, stop).ConfigureAwait(false)));
        }

        return all;
    }

    /// <returns>Null if the store does not have it.</returns>
    public static async Task<StoredHistory?> FindAsync(Bucket bucket, HistoryName name, CancellationToken stop) =>
        new StoredHistory(bucket, await ReadMarkAsync(bucket, name.Number, stop).ConfigureAwait(false)) is var found
        && found.Name == name
            ? found
            : null;

    /// <summary>Creates the mark.</summary>
    /// <returns>False if its number is taken.</returns>
    public Task<bool> TryMarkAsync(CancellationToken stop) =>
        Bucket.Plain.CreateAsync(ObjectNames.Mark(Number), [ArchiveFrames.Of(mark)], stop);

    /// <summary>Returns the number of the newest segment; 0 for none.</summary>
    public async Task<long> LastSegmentAsync(CancellationToken stop) =>
        (await SegmentsAsync(stop).FirstOrDefaultAsync(stop).ConfigureAwait(false)).Number;

    /// <summary>Returns the numbers and sizes of the segments, the newest first.</summary>
    public IAsyncEnumerable<(long Number, long Length)> SegmentsAsync(CancellationToken stop) =>
        Bucket.ListAsync(ObjectNames.Log(Number), stop).Select(one => (Number: ObjectNames.NumberOf(one.Name) ?? 0, one.Length))
            .Where(one => one.Number > 0);

    /// <summary>Returns the sizes of the bases by their names.</summary>
    public ValueTask<Dictionary<string, long>> BasesAsync(CancellationToken stop) => Bucket
        .ListAsync(ObjectNames.Bases(Number), stop)
        .ToDictionaryAsync(one => one.Name, one => one.Length, cancellationToken: stop);

    /// <summary>Returns the header of the newest segment that is whole, and the number of the newest one of all.</summary>
    public async Task<(SegmentHeader Header, long Last)> ReadEndAsync(CancellationToken stop)
    {
        var last = 0L;
        await foreach (var (number, _) in SegmentsAsync(stop).ConfigureAwait(false))
        {
            try
            {
                last = Math.Max(last, number);
                return ((await ReadAsync(number, stop).ConfigureAwait(false)).Header, last);
            }
            catch (InvalidDataException)
            {
                // The caller sees that the two numbers differ.
            }
        }

        return (new SegmentHeader(), last);
    }

    public Task<SegmentHeader> ReadHeaderAsync(long number, CancellationToken stop) =>
        Bucket.ReadAsync(ObjectNames.Segment(Number, number), content => HeaderInAsync(content, number), stop);

    /// <returns>Null if it is missing or damaged.</returns>
    public async Task<SegmentHeader?> TryReadHeaderAsync(long number, CancellationToken stop)
    {
        try
        {
            return await ReadHeaderAsync(number, stop).ConfigureAwait(false);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    public Task<(SegmentHeader Header, SegmentBody Body)> ReadAsync(long number, CancellationToken stop) => Bucket.ReadAsync(
        ObjectNames.Segment(Number, number),
        async content => (
            await HeaderInAsync(content, number).ConfigureAwait(false),
            await ArchiveFrames.ReadAsync(content, SegmentBody.Parser).ConfigureAwait(false)),
        stop);

    /// <summary>Creates a segment, and reads it back.</summary>
    /// <returns>False if its number is taken.</returns>
    public async Task<bool> TryAppendAsync(SegmentHeader header, SegmentBody body, CancellationToken stop)
    {
        var name = ObjectNames.Segment(Number, header.Number);
        ReadOnlyMemory<byte>[] frames = [ArchiveFrames.Of(header), ArchiveFrames.Of(body)];
        if (!await Bucket.CreateAsync(name, frames, stop).ConfigureAwait(false)) return false;
        var isWhole = await Bucket.ReadAsync(name, stored => ArchiveFrames.AreInAsync(stored, frames), stop)
            .ConfigureAwait(false);
        return isWhole ? true : throw new InvalidDataException($"The object {name} was read back with other bytes.");
    }

    /// <returns>Only the number if the mark is missing or damaged.</returns>
    private static async Task<HistoryMark> ReadMarkAsync(Bucket bucket, int number, CancellationToken stop)
    {
        try
        {
            var name = ObjectNames.Mark(number);
            var read = bucket.Plain.ReadAsync(name, content => ArchiveFrames.ReadAsync(content, HistoryMark.Parser), stop);
            return new HistoryMark(await read.ConfigureAwait(false)) { Number = number };
        }
        catch (InvalidDataException)
        {
            return new HistoryMark { Number = number };
        }
    }

    private static async Task<SegmentHeader> HeaderInAsync(Stream content, long number) =>
        await ArchiveFrames.ReadAsync(content, SegmentHeader.Parser).ConfigureAwait(false) is var header
        && header.Number == number
            ? header
            : throw new InvalidDataException("It was written under another name.");
}
