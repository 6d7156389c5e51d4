using System.Globalization;

namespace Raft.Actors.Protocol;

/// <summary>
/// A caller's name for one command. Commands with the same key are the same command: it is applied once, and each attempt gets
/// its answer, whichever client and node it uses. A new command needs a new key, such as a UUID. A key belongs to the user who
/// sends it first, and lasts for <c>raft.idempotency-key-lifetime</c>.
/// </summary>
/// <param name="Value">
/// 1 to 255 printable ASCII characters, spaces included. A key that ends in <c>;raft-ttl=N</c>, with N from 1 to 86400, lasts for
/// N seconds instead.
/// </param>
public readonly record struct IdempotencyKey(string Value)
{
    /// <summary>Maximum number of characters.</summary>
    public const int MaxLength = 255;

    internal static readonly string Rule = $"1 to {MaxLength} printable ASCII characters";

    internal static readonly TimeSpan MaxOwnLifetime = TimeSpan.FromHours(24);

    private const string LifetimeMark = ";raft-ttl=";

    /// <summary>The <see cref="KeyOwner"/> who sends it; null for a caller without a user. It is no part of the key.</summary>
    internal string? Owner { get; init; }

    /// <summary>The lifetime with which the key ends; null if it has that of its group. Such a key is called brief.</summary>
    internal TimeSpan? OwnLifetime =>
        Value.LastIndexOf(LifetimeMark, StringComparison.Ordinal) is >= 0 and var at
        && int.TryParse(Value.AsSpan(at + LifetimeMark.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
        && seconds > 0 && seconds <= MaxOwnLifetime.TotalSeconds
            ? TimeSpan.FromSeconds(seconds)
            : null;

    /// <summary>Parses a key.</summary>
    /// <exception cref="FormatException">The text is not a valid key; the message says what is allowed.</exception>
    public static IdempotencyKey Parse(string text) =>
        IsValid(text) ? new(text) : throw new FormatException($"An idempotency key must consist of {Rule}.");

    /// <summary>Whether both keys have the same characters.</summary>
    /// <param name="other">The other key.</param>
    public bool Equals(IdempotencyKey other) => Value == other.Value;

    /// <inheritdoc/>
    public override int GetHashCode() => Value?.GetHashCode(StringComparison.Ordinal) ?? 0;

    /// <summary>The key alone.</summary>
    public override string ToString() => Value;

    /// <summary>Returns the key as that of an owner; without one, it keeps the owner that it has.</summary>
    internal IdempotencyKey OwnedBy(string? owner) => this with { Owner = owner ?? Owner };

    internal static bool IsValid(string? text) =>
        text is { Length: >= 1 and <= MaxLength } && text.AsSpan().IndexOfAnyExceptInRange(' ', '~') < 0;
}
