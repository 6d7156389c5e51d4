using System.Runtime.InteropServices;
using Raft.Actors.Protocol;

namespace Raft.Actors.Watching;

/// <summary>
/// Changes one after the other in one array, because the garbage collector would have to trace and move them if each were an
/// object. One thread adds changes while others read them.
/// </summary>
internal sealed class ChangeBlock
{
    private const int SmallestBytes = 512;
    private const int DeletedLength = -1;

    private readonly byte[] _bytes;
    private ChangePosition _last;
    private int _written;
    private ChangeBlock? _next;

    private ChangeBlock(ChangePosition after, int bytes)
    {
        (After, _last) = (after, after);
        _bytes = new byte[bytes];
    }

    /// <summary>Follows a block that is no longer kept.</summary>
    public static ChangeBlock Gone { get; } = new(default, 0);

    /// <summary>The block has the changes after this position.</summary>
    public ChangePosition After { get; }

    /// <summary>The size of the block in memory in bytes.</summary>
    public int Size => _bytes.Length;

    /// <summary>How many bytes can be read.</summary>
    public int Written => Volatile.Read(ref _written);

    /// <summary>The next block; null if this is the newest. All of this block can be read once there is a next one.</summary>
    public ChangeBlock? Next
    {
        get => Volatile.Read(ref _next);
        set => Volatile.Write(ref _next, value);
    }

    /// <summary>Returns an empty block for the changes after a position.</summary>
    public static ChangeBlock StartAfter(ChangePosition position) => new(position, 0);

    /// <summary>Adds a change if there is room for it.</summary>
    public bool TryAdd(ChangePosition position, bool isLast, string topic, ReadOnlyMemory<byte>? value)
    {
        var size = SizeOf(topic, value);
        if (_written + size > _bytes.Length) return false;

        var free = _bytes.AsSpan(_written);
        var number = isLast ? position.Number : -position.Number;
        MemoryMarshal.Write(free, new Header(position.Index.Value, number, topic.Length, value?.Length ?? DeletedLength));
        MemoryMarshal.AsBytes(topic.AsSpan()).CopyTo(free[Header.Bytes..]);
        value?.Span.CopyTo(free[(Header.Bytes + (sizeof(char) * topic.Length))..]);
        _last = position;
        Volatile.Write(ref _written, _written + size);
        return true;
    }

    /// <summary>
    /// Adds a change to a new block after this one. Blocks grow up to <paramref name="maxBytes"/>, so that a group with few
    /// changes needs little memory.
    /// </summary>
    public ChangeBlock Continue(ChangePosition position, bool isLast, string topic, ReadOnlyMemory<byte>? value, int maxBytes)
    {
        var size = Math.Min(Math.Max(SmallestBytes, 2 * _bytes.Length), maxBytes);
        var next = new ChangeBlock(_last, Math.Max(size, SizeOf(topic, value)));
        next.TryAdd(position, isLast, topic, value);
        Next = next;
        return next;
    }

    /// <summary>Returns the change at an offset.</summary>
    public StoredChange Read(int offset)
    {
        var header = MemoryMarshal.Read<Header>(_bytes.AsSpan(offset));
        var topic = _bytes.AsMemory(offset + Header.Bytes, sizeof(char) * header.TopicLength);
        var valueAt = offset + Header.Bytes + topic.Length;
        if (header.ValueLength == DeletedLength)
            return new StoredChange(header.Position, header.IsLast, topic, Value: null, valueAt);
        var value = _bytes.AsMemory(valueAt, header.ValueLength);
        return new StoredChange(header.Position, header.IsLast, topic, value, valueAt + value.Length);
    }

    private static int SizeOf(string topic, ReadOnlyMemory<byte>? value) =>
        Header.Bytes + (sizeof(char) * topic.Length) + (value?.Length ?? 0);

    /// <summary>The number is stored negated unless the change is the last of its command.</summary>
    [StructLayout(LayoutKind.Sequential, Pack = sizeof(int))]
    private readonly record struct Header(long Index, int Number, int TopicLength, int ValueLength)
    {
        public const int Bytes = sizeof(long) + (3 * sizeof(int));

        public ChangePosition Position => new(new LogIndex(Index), Math.Abs(Number));

        public bool IsLast => Number > 0;
    }
}
