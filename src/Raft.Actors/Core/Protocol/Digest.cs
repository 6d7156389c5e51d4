using System.Buffers.Binary;

namespace Raft.Actors.Protocol;

/// <summary>A SHA-256 hash. The default stands for none.</summary>
/// <param name="High">Its first 16 bytes.</param>
/// <param name="Low">Its last 16 bytes.</param>
internal readonly record struct Digest(UInt128 High, UInt128 Low)
{
    public const int Bytes = 32;

    /// <exception cref="FormatException">These are neither 32 bytes nor none.</exception>
    public static Digest Read(ReadOnlySpan<byte> bytes) => bytes.Length switch
    {
        0 => default,
        Bytes => new(BinaryPrimitives.ReadUInt128BigEndian(bytes), BinaryPrimitives.ReadUInt128BigEndian(bytes[(Bytes / 2)..])),
        _ => throw new FormatException($"A hash has {bytes.Length} bytes, not {Bytes}."),
    };

    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt128BigEndian(bytes, High);
        BinaryPrimitives.WriteUInt128BigEndian(bytes[(Bytes / 2)..], Low);
    }

    public byte[] ToBytes()
    {
        var bytes = new byte[Bytes];
        Write(bytes);
        return bytes;
    }

    /// <summary>The bytes in hexadecimal.</summary>
    public override string ToString() => $"{High:x32}{Low:x32}";
}
