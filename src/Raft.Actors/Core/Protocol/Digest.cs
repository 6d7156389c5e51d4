using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Raft.Actors.Protocol;

/// <summary>A SHA-256 hash. The default stands for none.</summary>
/// <param name="High">Its first 16 bytes.</param>
/// <param name="Low">Its last 16 bytes.</param>
internal readonly record struct Digest(UInt128 High, UInt128 Low)
{
    public const int Bytes = 32;

    /// <summary>Hashes a command of any size. A client can't construct two commands with the same hash.</summary>
    public static Digest Of(ReadOnlySpan<byte> command)
    {
        Span<byte> hash = stackalloc byte[Bytes];
        SHA256.HashData(command, hash);
        return ReadRequired(hash);
    }

    /// <exception cref="FormatException">These are neither 32 bytes nor none.</exception>
    public static Digest Read(ReadOnlySpan<byte> bytes) => bytes.IsEmpty ? default : ReadRequired(bytes);

    /// <exception cref="FormatException">These are not 32 bytes.</exception>
    public static Digest ReadRequired(ReadOnlySpan<byte> bytes) => bytes.Length == Bytes
        ? new Digest(BinaryPrimitives.ReadUInt128BigEndian(bytes), BinaryPrimitives.ReadUInt128BigEndian(bytes[(Bytes / 2)..]))
        : throw new FormatException($"A hash has {bytes.Length} bytes, not {Bytes}.");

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
