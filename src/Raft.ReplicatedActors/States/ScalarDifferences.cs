using System.Text;
using System.Text.Json;

namespace Raft.ReplicatedActors.States;

/// <summary>Compares the values that JSON has as one number or text.</summary>
internal static class ScalarDifferences
{
    /// <summary>Whether a program could not tell them apart. <c>Equals</c> overlooks time zones and trailing zeros.</summary>
    public static bool AreSame(object value, object? copy) => (value, copy) switch
    {
        (DateTime one, DateTime other) => one == other && one.Kind == other.Kind,
        (DateTimeOffset one, DateTimeOffset other) => one.EqualsExact(other),
        (decimal one, decimal other) => one == other && one.Scale == other.Scale,
        (Uri one, Uri other) => one.OriginalString == other.OriginalString,
        (byte[] one, byte[] other) => one.AsSpan().SequenceEqual(other),
        (Memory<byte> one, Memory<byte> other) => one.Span.SequenceEqual(other.Span),
        (ReadOnlyMemory<byte> one, ReadOnlyMemory<byte> other) => one.Span.SequenceEqual(other.Span),
        _ when PlainTypes.IsJson(value.GetType()) && (copy is null || PlainTypes.IsJson(copy.GetType())) =>
            value is JsonElement { ValueKind: JsonValueKind.Undefined }
                ? value.Equals(copy)
                : JsonSerializer.Serialize(value) == JsonSerializer.Serialize(copy),
        _ => value.Equals(copy),
    };

    /// <summary>Returns sentences for a text that UTF-8 can't hold; null for any other value.</summary>
    public static string? OfText(object? value, ValuePath path) =>
        value is string or char && value.ToString() is { } text && Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) != text
            ? $"{path} has half of a surrogate pair, which JSON would replace with U+FFFD: cut text between whole characters, "
                + "and keep binary data in a byte[]."
            : null;
}
