using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Raft.Actors.Protocol;

/// <summary>
/// The place of an entry in the hash chain of a signed log (docs/design/security.md). Each node computes the hashes itself; a run
/// of entries travels only with the hash before its first one.
/// </summary>
/// <param name="Previous">The hash of the entry before.</param>
/// <param name="Hash">The hash of <paramref name="Previous"/> and this entry, and thus of the whole log up to here.</param>
internal sealed record ChainLink(Digest Previous, Digest Hash)
{
    private const int Numbers = 8;
    private const int HeaderBytes = Digest.Bytes + (Numbers * sizeof(long));

    /// <summary>Returns copies of entries that continue a chain.</summary>
    public static LogEntry[] Chain(IReadOnlyList<LogEntry> entries, Digest previous)
    {
        using var sha = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var chained = new LogEntry[entries.Count];
        for (var i = 0; i < chained.Length; i++)
        {
            var link = new ChainLink(previous, HashOf(entries[i], previous, sha));
            (chained[i], previous) = (entries[i] with { Link = link }, link.Hash);
        }

        return chained;
    }

    /// <summary>These bytes must never change: journals and receipts have their hashes.</summary>
    private static Digest HashOf(LogEntry entry, Digest previous, IncrementalHash sha)
    {
        var (session, key) = (entry.Origin as SessionCommand, (entry.Origin as KeyedCommand)?.Stored ?? "");
        ReadOnlySpan<long> numbers =
        [
            entry.Index.Value, entry.Term.Value, entry.Time.Ticks / TimeSpan.TicksPerMillisecond, (long)entry.Kind,
            session?.Session.Value ?? 0, session?.Sequence ?? 0, session?.Acknowledged ?? 0, key.Length,
        ];
        Span<byte> header = stackalloc byte[HeaderBytes];
        previous.Write(header);
        for (var i = 0; i < Numbers; i++)
            BinaryPrimitives.WriteInt64BigEndian(header[(Digest.Bytes + (i * sizeof(long)))..], numbers[i]);
        sha.AppendData(header);
        if (key.Length > 0) sha.AppendData(Encoding.Latin1.GetBytes(key));
        sha.AppendData(entry.Command.Span);
        return Digest.Read(header[..sha.GetHashAndReset(header)]);
    }
}
