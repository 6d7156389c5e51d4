using System.Security.Cryptography;
using Raft.Actors.Protocol;

namespace Raft.Actors.Sessions;

/// <summary>
/// SHA-256 of a command. It stands for commands of any size, and a client can't construct two commands with the same hash.
/// </summary>
internal readonly record struct CommandHash(Digest Value)
{
    public static CommandHash Of(ReadOnlySpan<byte> command)
    {
        Span<byte> hash = stackalloc byte[Digest.Bytes];
        SHA256.HashData(command, hash);
        return FromBytes(hash);
    }

    public static CommandHash From(Digest digest) => new(digest);

    /// <summary>Reads the output of <see cref="Digest.ToBytes"/>.</summary>
    /// <exception cref="FormatException">The number of bytes is not <see cref="Digest.Bytes"/>.</exception>
    public static CommandHash FromBytes(ReadOnlySpan<byte> bytes) =>
        bytes.Length == Digest.Bytes
            ? new CommandHash(Digest.Read(bytes))
            : throw new FormatException($"A hash has {bytes.Length} bytes, not {Digest.Bytes}.");
}
