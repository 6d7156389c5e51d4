using System.Buffers.Binary;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;

namespace Raft.Actors.Backups;

/// <summary>
/// The format of a backup: eight letters, the length of the header in four bytes, little-endian, the header, and the bytes of a
/// snapshot. The header is a <see cref="SnapshotBytes"/> without bytes; it has the length and the hash of what follows.
/// </summary>
internal static class BackupFormat
{
    private const int MaxHeaderBytes = 64 * 1024;
    private const string HeaderManifest = "SB";

    private static ReadOnlySpan<byte> Letters => "raftsnap"u8;

    /// <summary>Returns the bytes before those of the snapshot.</summary>
    public static ReadOnlyMemory<byte> Begin(SnapshotBytes snapshot)
    {
        var header = RaftCodec.ToProto(snapshot with { Bytes = default }).ToByteArray();
        var bytes = new byte[Letters.Length + sizeof(int) + header.Length];
        Letters.CopyTo(bytes);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(Letters.Length), header.Length);
        header.CopyTo(bytes, Letters.Length + sizeof(int));
        return bytes;
    }

    /// <summary>Reads the header. The bytes of the snapshot follow.</summary>
    /// <exception cref="InvalidDataException">The stream is not a backup.</exception>
    public static async Task<SnapshotBytes> ReadHeaderAsync(Stream backup, CancellationToken cancellationToken)
    {
        try
        {
            var start = new byte[Letters.Length + sizeof(int)];
            await backup.ReadExactlyAsync(start, cancellationToken).ConfigureAwait(false);
            var length = BinaryPrimitives.ReadInt32LittleEndian(start.AsSpan(Letters.Length));
            if (!start.AsSpan().StartsWith(Letters) || length is < 0 or > MaxHeaderBytes)
                throw new InvalidDataException("It is not a Raft.Akka backup.");
            var header = new byte[length];
            await backup.ReadExactlyAsync(header, cancellationToken).ConfigureAwait(false);
            return (SnapshotBytes)RaftCodec.Decode(header, HeaderManifest);
        }
        catch (Exception e) when (e is EndOfStreamException or FormatException)
        {
            throw new InvalidDataException("The backup is damaged: its header can't be read.", e);
        }
    }
}
