using System.ComponentModel;
using System.Text;

namespace Raft.Actors.Protocol;

/// <summary>
/// Identifies a command when it is sent again (dissertation §6.3). Of two commands with the same origin the first is applied, and
/// both get its answer.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract record CommandOrigin
{
    private protected CommandOrigin()
    {
    }

    /// <summary>The most bytes that it adds to an encoded entry or request.</summary>
    internal abstract int EncodedBytes { get; }

    /// <summary>Checks for values that no correct client would send.</summary>
    /// <returns>The problem as a clause; null if there is none.</returns>
    internal abstract string? Problem();
}

/// <summary>A command of a client's session.</summary>
/// <param name="Session">The session.</param>
/// <param name="Sequence">The command's number in its session, starting at 1.</param>
/// <param name="Acknowledged">The client no longer needs the replies to commands up to this number; 0 if it needs all.</param>
internal sealed record SessionCommand(SessionId Session, long Sequence, long Acknowledged) : CommandOrigin
{
    /// <inheritdoc/>
    internal override int EncodedBytes => 40;

    /// <inheritdoc/>
    internal override string? Problem() =>
        Session.Value < 1 ? $"session {Session} does not exist"
        : Sequence < 1 ? $"sequence {Sequence} is below 1"
        : Acknowledged < 0 ? $"acknowledgement {Acknowledged} is negative"
        : Acknowledged >= Sequence ? $"sequence {Sequence} is not above the acknowledged {Acknowledged}"
        : null;
}

/// <summary>A command with a key chosen by the caller. Any client may send it again.</summary>
/// <param name="Key">The key.</param>
internal sealed record KeyedCommand(IdempotencyKey Key) : CommandOrigin
{
    private const int Overhead = 16;
    private const int SuffixLength = 1 + Digest.Bytes;

    /// <summary>
    /// In an entry: what the key is tied to, if that is not the SHA-256 of the entry's command, because the key has an owner or
    /// the entry has a decision in the command's place. Otherwise null.
    /// </summary>
    public Digest? Decided { get; init; }

    /// <summary>
    /// The key in an entry, as Latin-1: <see cref="Decided"/> follows it after a zero. An earlier release finds that key invalid
    /// and refuses the entry, whereas it would store it without a field that it does not know.
    /// </summary>
    public string Stored
    {
        get
        {
            if (Decided is not { } hash) return Key.Value;
            Span<byte> suffix = stackalloc byte[SuffixLength];
            suffix[0] = 0;
            hash.Write(suffix[1..]);
            return Key.Value + Encoding.Latin1.GetString(suffix);
        }
    }

    /// <summary>The length of <see cref="Stored"/>.</summary>
    public int StoredLength => Key.Value.Length + (Decided is null ? 0 : SuffixLength);

    /// <inheritdoc/>
    internal override int EncodedBytes => StoredLength + (Key.Owner?.Length ?? 0) + Overhead;

    /// <summary>Reads the bytes of <see cref="Stored"/>.</summary>
    public static KeyedCommand Read(ReadOnlySpan<byte> stored) =>
        stored.Length > SuffixLength && stored[^SuffixLength] == 0
            ? new(new IdempotencyKey(Encoding.Latin1.GetString(stored[..^SuffixLength])))
            {
                Decided = Digest.Read(stored[^Digest.Bytes..]),
            }
            : new(new IdempotencyKey(Encoding.Latin1.GetString(stored)));

    /// <summary>Returns what the key is tied to: its command and its owner.</summary>
    /// <param name="command">The SHA-256 of the command.</param>
    public Digest DigestOf(Digest command) =>
        Key.Owner is { } owner ? Digest.Of([0, .. Encoding.UTF8.GetBytes(owner), .. (Decided ?? command).ToBytes()])
        : Decided ?? command;

    /// <summary>Returns the origin as the entry of a command has it, which names no owner.</summary>
    public KeyedCommand InEntry(ReadOnlySpan<byte> command) => Key.Owner is null
        ? this
        : new(new IdempotencyKey(Key.Value)) { Decided = DigestOf(Decided ?? Digest.Of(command)) };

    /// <summary>A client's own keys are brief and random, so they are safe although their user is not identified.</summary>
    internal override string? Problem() =>
        !IdempotencyKey.IsValid(Key.Value) ? $"its idempotency key is not {IdempotencyKey.Rule}"
        : Key is { Owner: KeyOwner.Unidentified, OwnLifetime: null }
            ? "its idempotency key would belong to a user who has neither an identifier nor a name. Give the user the claim "
                + "ClaimTypes.NameIdentifier or 'sub'"
        : null;
}

/// <summary>A client's session. Its number comes from the entry that opened it.</summary>
/// <param name="Value">The number.</param>
internal readonly record struct SessionId(long Value)
{
    /// <summary>The number alone.</summary>
    public override string ToString() => Value.ToString();
}
