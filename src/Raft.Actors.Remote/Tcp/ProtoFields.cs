using Google.Protobuf;

namespace Raft.Actors.Remote.Tcp;

/// <summary>
/// Reads single fields of a Protocol Buffers message without copying it. It rejects a field that occurs twice: Akka's parser
/// would merge the two, and so see a message that nobody has checked. Its methods throw <see cref="FormatException"/>.
/// </summary>
/// <param name="message">The message.</param>
internal readonly ref struct ProtoFields(ReadOnlySpan<byte> message)
{
    private const int MaxVarintBytes = 10;
    private const byte Continues = 0x80;

    private readonly ReadOnlySpan<byte> _message = message;

    /// <summary>Whether the message has no fields, or is missing.</summary>
    public bool IsEmpty => _message.IsEmpty;

    /// <summary>Returns a field that is a message.</summary>
    public ProtoFields Message(int field) => new(Bytes(field));

    /// <summary>Returns a field of bytes or text; empty if it is missing.</summary>
    public ReadOnlySpan<byte> Bytes(int field) => Find(field, WireFormat.WireType.LengthDelimited);

    /// <summary>Returns the eight bytes of a fixed64; empty if it is missing.</summary>
    public ReadOnlySpan<byte> Fixed64(int field) => Find(field, WireFormat.WireType.Fixed64);

    /// <summary>Returns a number; 0 if it is missing.</summary>
    public ulong Number(int field) => Find(field, WireFormat.WireType.Varint) is [_, ..] bytes ? Varint(bytes).Value : 0;

    /// <summary>Returns each occurrence of a repeated field of bytes or messages.</summary>
    public List<byte[]> Repeated(int field)
    {
        List<byte[]> all = [];
        for (var rest = _message; !rest.IsEmpty;)
        {
            var value = Next(rest, out var tag, out rest);
            if (WireFormat.GetTagFieldNumber(tag) != field) continue;
            all.Add(WireFormat.GetTagWireType(tag) == WireFormat.WireType.LengthDelimited ? value.ToArray() : throw Ambiguous());
        }

        return all;
    }

    private static FormatException Ambiguous() => new("A field is ambiguous.");

    /// <summary>Returns the value of the first field.</summary>
    private static ReadOnlySpan<byte> Next(ReadOnlySpan<byte> fields, out byte tag, out ReadOnlySpan<byte> rest)
    {
        tag = fields[0];
        var value = fields[1..];
        var (length, start) = WireFormat.GetTagWireType(tag) switch
        {
            _ when tag >= Continues => throw new FormatException("A field has a number that Akka.Remote does not use."),
            WireFormat.WireType.LengthDelimited => Varint(value),
            WireFormat.WireType.Varint => ((ulong)Varint(value).Length, 0),
            WireFormat.WireType.Fixed64 => ((ulong)sizeof(long), 0),
            _ => throw new FormatException("A field has a type that Akka.Remote does not use."),
        };
        if (length > (ulong)(value.Length - start)) throw new FormatException("A field is longer than its message.");
        rest = value[(start + (int)length)..];
        return value.Slice(start, (int)length);
    }

    private static (ulong Value, int Length) Varint(ReadOnlySpan<byte> bytes)
    {
        var value = 0UL;
        for (var i = 0; i < Math.Min(bytes.Length, MaxVarintBytes); i++)
        {
            value |= (ulong)(bytes[i] & ~Continues) << (7 * i);
            if (bytes[i] < Continues) return (value, i + 1);
        }

        throw new FormatException("A number has no end.");
    }

    private ReadOnlySpan<byte> Find(int field, WireFormat.WireType type)
    {
        var isFound = false;
        ReadOnlySpan<byte> found = [];
        for (var rest = _message; !rest.IsEmpty;)
        {
            var value = Next(rest, out var tag, out rest);
            if (WireFormat.GetTagFieldNumber(tag) != field) continue;
            if (isFound || WireFormat.GetTagWireType(tag) != type) throw Ambiguous();
            found = value;
            isFound = true;
        }

        return found;
    }
}
