using System.Buffers.Binary;
using Raft.Actors.Protocol;

namespace Raft.Actors.Sessions;

/// <summary>
/// The limits on a group's sessions and idempotency keys. The leader writes its own limits into each entry that opens a session,
/// because all nodes must drop the same sessions at the same entry, whatever their settings are.
/// </summary>
/// <param name="Timeout">A session that is unused for this long, in log time, expires. Whole milliseconds.</param>
/// <param name="MaxSessions">Maximum number of sessions, and of idempotency keys without a <see cref="KeyLifetime"/>. Beyond it
/// the least recently used one is dropped, but a key not before <see cref="Retention"/>.</param>
/// <param name="MaxReplies">Maximum number of replies that a session keeps.</param>
internal sealed record SessionLimits(TimeSpan Timeout, int MaxSessions, int MaxReplies)
{
    /// <summary>The limits of <c>reference.conf</c>, which apply before the first session is opened. They never change.</summary>
    public static readonly SessionLimits Default = new(TimeSpan.FromHours(1), 16384, 16384);

    private const int Size = sizeof(long) + (2 * sizeof(int));
    private const int SizeWithRetention = Size + sizeof(long);
    private const int SizeWithBytes = SizeWithRetention + sizeof(long);

    /// <summary>
    /// The minimum time that a key without a <see cref="KeyLifetime"/> is kept, in log time: whole milliseconds. It is 0 in
    /// entries of versions without it, which dropped keys of any age.
    /// </summary>
    public TimeSpan Retention { get; init; }

    /// <summary>
    /// Maximum size of all stored results in bytes. Entries of versions without it have none, so that their logs give the same
    /// state as before.
    /// </summary>
    public long MaxResultBytes { get; init; } = long.MaxValue;

    /// <summary>
    /// How long a key and its result are kept whatever the other limits are, in log time: whole milliseconds. Only an entry of
    /// the kind <see cref="EntryKind.KeyLifetime"/> sets it; null before the first.
    /// </summary>
    public TimeSpan? KeyLifetime { get; init; }

    /// <summary>How long an idempotency key is kept before it expires.</summary>
    public TimeSpan KeyTimeout => KeyLifetime ?? (Timeout > Retention ? Timeout : Retention);

    /// <summary>Returns the bytes of an entry of the kind <see cref="EntryKind.KeyLifetime"/>: milliseconds as 8 bytes.</summary>
    public static ReadOnlyMemory<byte> EncodeKeyLifetime(TimeSpan lifetime)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, (long)lifetime.TotalMilliseconds);
        return bytes;
    }

    /// <summary>Returns the limits after an entry of that kind, which are the same if its bytes are not valid.</summary>
    public SessionLimits WithKeyLifetime(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.TryReadInt64LittleEndian(bytes, out var lifetime) && lifetime is > 0 and <= int.MaxValue
            ? this with { KeyLifetime = TimeSpan.FromMilliseconds(lifetime) }
            : this;

    /// <summary>
    /// The bytes of an entry that opens a session, as in the journal, little-endian: the timeout in milliseconds as 8 bytes, the
    /// two numbers as 4 bytes each, the retention in milliseconds as 8 bytes, and the maximum size of the results as 8 bytes. The
    /// last one is omitted if there is no maximum, and then also a retention of 0. Later versions may append more.
    /// A snapshot has the negative lifetime of keys in place of the retention, so that earlier releases refuse it.
    /// </summary>
    public ReadOnlyMemory<byte> Encode()
    {
        var hasMaximum = MaxResultBytes < long.MaxValue;
        var retention = (long)(-KeyLifetime ?? Retention).TotalMilliseconds;
        var bytes = new byte[hasMaximum ? SizeWithBytes : retention != 0 ? SizeWithRetention : Size];
        if (hasMaximum) BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(SizeWithRetention), MaxResultBytes);
        if (bytes.Length >= SizeWithRetention) BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(Size), retention);
        BinaryPrimitives.WriteInt64LittleEndian(bytes, (long)Timeout.TotalMilliseconds);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(sizeof(long)), MaxSessions);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(sizeof(long) + sizeof(int)), MaxReplies);
        return bytes;
    }

    /// <returns>Null if the bytes are not valid limits.</returns>
    public static SessionLimits? Decode(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length < Size) return null;
        var timeout = BinaryPrimitives.ReadInt64LittleEndian(bytes.Span);
        var maxSessions = BinaryPrimitives.ReadInt32LittleEndian(bytes.Span[sizeof(long)..]);
        var maxReplies = BinaryPrimitives.ReadInt32LittleEndian(bytes.Span[(sizeof(long) + sizeof(int))..]);
        var retention = bytes.Length < SizeWithRetention ? 0 : BinaryPrimitives.ReadInt64LittleEndian(bytes.Span[Size..]);
        var maxBytes = bytes.Length < SizeWithBytes
            ? long.MaxValue
            : BinaryPrimitives.ReadInt64LittleEndian(bytes.Span[SizeWithRetention..]);
        var areValid = timeout is > 0 and <= int.MaxValue && maxSessions > 0 && maxReplies > 0
            && retention is >= -int.MaxValue and <= int.MaxValue && maxBytes >= 0;
        return areValid
            ? new SessionLimits(TimeSpan.FromMilliseconds(timeout), maxSessions, maxReplies)
            {
                Retention = TimeSpan.FromMilliseconds(Math.Max(0, retention)),
                KeyLifetime = retention < 0 ? TimeSpan.FromMilliseconds(-retention) : null,
                MaxResultBytes = maxBytes,
            }
            : null;
    }
}
