using System.Buffers.Binary;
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
        new Header(position, isLast, topic.Length, value?.Length ?? DeletedLength).Write(free);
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
        var header = Header.Read(_bytes.AsSpan(offset));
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
    private readonly record struct Header(ChangePosition Position, bool IsLast, int TopicLength, int ValueLength)
    {
        public const int Bytes = sizeof(long) + (3 * sizeof(int));

        private const int NumberAt = sizeof(long);
        private const int TopicLengthAt = NumberAt + sizeof(int);
        private const int ValueLengthAt = TopicLengthAt + sizeof(int);

        public static Header Read(ReadOnlySpan<byte> bytes) => new(
            new ChangePosition(
                new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(bytes)),
                Math.Abs(BinaryPrimitives.ReadInt32LittleEndian(bytes[NumberAt..]))),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[NumberAt..]) > 0,
            BinaryPrimitives.ReadInt32LittleEndian(bytes[TopicLengthAt..]),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[ValueLengthAt..]));

        public void Write(Span<byte> bytes)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes, Position.Index.Value);
            BinaryPrimitives.WriteInt32LittleEndian(bytes[NumberAt..], IsLast ? Position.Number : -Position.Number);
            BinaryPrimitives.WriteInt32LittleEndian(bytes[TopicLengthAt..], TopicLength);
            BinaryPrimitives.WriteInt32LittleEndian(bytes[ValueLengthAt..], ValueLength);
        }
    }
}
