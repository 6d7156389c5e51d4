using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Raft.Actors.Protocol;

namespace Raft.Actors.Watching;

/// <summary>
/// Copies a node's <see cref="ChangeLog"/> to another process, page by page. The bytes after an index are the same on all nodes,
/// so each page may come from another node.
/// </summary>
/// <param name="copy">The copy, to which nothing else writes.</param>
internal sealed class ChangePages(ChangeLog copy)
{
    private const int TopicSizeAt = sizeof(long);
    private const int ValueSizeAt = TopicSizeAt + sizeof(int);
    private const int HeaderBytes = ValueSizeAt + sizeof(int);
    private const int Deleted = -1;

    /// <summary>The beginning of the next entry's changes. Watches see the changes of an entry only together.</summary>
    private byte[] _begun = [];

    /// <summary>The next page begins after this entry.</summary>
    public LogIndex After => copy.Applied;

    /// <summary>How many bytes the next page leaves out.</summary>
    public long Offset => _begun.Length;

    /// <summary>Reads a page of a node's changes.</summary>
    public static ChangesPage Read(ChangeLog log, LogIndex after, long offset, int maxBytes)
    {
        if (log.Start.After.Index is var oldest && oldest > after) (after, offset) = (oldest, 0);
        try
        {
            return ReadKept(log, after, Math.Max(0, offset), maxBytes);
        }
        catch (ChangesGoneException)
        {
            // They were dropped meanwhile, which the next page tells.
            return new ChangesPage(after, after, default);
        }
    }

    /// <summary>Adds the page that was requested with <see cref="After"/> and <see cref="Offset"/>.</summary>
    public void Add(ChangesPage page)
    {
        if (page.After > copy.Applied)
        {
            _begun = [];
            copy.OnRestored(page.After);
        }

        ReadOnlyMemory<byte> left = (byte[])[.. _begun, .. page.Bytes.Span];
        _begun = [];
        copy.Published.Clear();
        while (IndexOf(left.Span) is { } index && index <= page.UpTo)
        {
            left = Publish(left);
            if (IndexOf(left.Span) != index) copy.AddPublished(index);
        }

        copy.AddPublished(page.UpTo);
        _begun = left.ToArray();
        copy.Announce();
    }

    private static ChangesPage ReadKept(ChangeLog log, LogIndex after, long offset, int maxBytes)
    {
        var applied = log.Applied;
        var watch = log.WatchPrefix("", new ChangePosition(after));
        var page = new ArrayBufferWriter<byte>();
        Span<byte> header = stackalloc byte[HeaderBytes];
        while (watch.TryNext() is { } change && change.Position.Index <= applied)
        {
            var topic = MemoryMarshal.AsBytes(change.Topic.AsSpan());
            BinaryPrimitives.WriteInt64LittleEndian(header, change.Position.Index.Value);
            BinaryPrimitives.WriteInt32LittleEndian(header[TopicSizeAt..], topic.Length);
            BinaryPrimitives.WriteInt32LittleEndian(header[ValueSizeAt..], change.Value?.Length ?? Deleted);
            if (!Fits(header) || !Fits(topic) || !Fits(change.Value.GetValueOrDefault().Span))
                return new ChangesPage(after, new LogIndex(change.Position.Index.Value - 1), page.WrittenMemory);
        }

        return new ChangesPage(after, applied > after ? applied : after, page.WrittenMemory);

        bool Fits(ReadOnlySpan<byte> bytes)
        {
            var skipped = (int)Math.Min(offset, bytes.Length);
            var taken = Math.Min(bytes.Length - skipped, maxBytes - page.WrittenCount);
            offset -= skipped;
            page.Write(bytes.Slice(skipped, taken));
            return skipped + taken == bytes.Length;
        }
    }

    private static LogIndex? IndexOf(ReadOnlySpan<byte> bytes) =>
        bytes.Length < HeaderBytes ? null : new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(bytes));

    /// <returns>The bytes after the first change.</returns>
    private ReadOnlyMemory<byte> Publish(ReadOnlyMemory<byte> bytes)
    {
        var topic = bytes.Span.Slice(HeaderBytes, BinaryPrimitives.ReadInt32LittleEndian(bytes.Span[TopicSizeAt..]));
        var size = BinaryPrimitives.ReadInt32LittleEndian(bytes.Span[ValueSizeAt..]);
        var rest = bytes[(HeaderBytes + topic.Length)..];
        var value = size == Deleted ? default(ReadOnlyMemory<byte>?) : rest[..size];
        copy.Published.Add(MemoryMarshal.Cast<byte, char>(topic).ToString(), value);
        return rest[Math.Max(0, size)..];
    }
}
