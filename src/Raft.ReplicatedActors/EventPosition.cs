using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Raft.ReplicatedActors;

/// <summary>
/// A place among the events of one actor, from which a subscription continues. Store it as text or JSON. It is valid in every
/// process, also after restarts, for as long as the actor keeps the events that follow it.
/// </summary>
[JsonConverter(typeof(EventPositionConverter))]
public readonly struct EventPosition : IEquatable<EventPosition>, IParsable<EventPosition>
{
    private const string OldestText = "oldest";
    private const int TagDigits = 16;

    internal EventPosition(long number, ulong tag) => (Number, Tag) = (number, tag);

    /// <summary>Before the oldest event that the actor still keeps, even if it has dropped earlier ones.</summary>
    public static EventPosition Oldest { get; } = new(-1, 0);

    /// <summary>How many events all actors of the group had published.</summary>
    internal long Number { get; }

    /// <summary>
    /// Tells the event from one with the same number in another history (hazard 38); 0 if the actor had no events.
    /// </summary>
    internal ulong Tag { get; }

    /// <summary>Whether both are the same place.</summary>
    public static bool operator ==(EventPosition left, EventPosition right) => left.Equals(right);

    /// <summary>Whether they are different places.</summary>
    public static bool operator !=(EventPosition left, EventPosition right) => !left.Equals(right);

    /// <summary>Reads what <see cref="ToString"/> wrote.</summary>
    /// <param name="s">The text.</param>
    /// <param name="provider">Ignored.</param>
    /// <exception cref="FormatException">The text is no position.</exception>
    public static EventPosition Parse(string s, IFormatProvider? provider = null) => TryParse(s, provider, out var position)
        ? position
        : throw new FormatException($"The text is not the position of an event, such as 7-5d2f0c41e9a3b867, or {OldestText}.");

    /// <summary>Reads what <see cref="ToString"/> wrote.</summary>
    /// <param name="s">The text.</param>
    /// <param name="provider">Ignored.</param>
    /// <param name="result">The position.</param>
    /// <returns>False if the text is no position.</returns>
    public static bool TryParse([NotNullWhen(true)] string? s, IFormatProvider? provider, out EventPosition result)
    {
        result = s == OldestText ? Oldest : default;
        if (s?.Split('-', 2) is not [var digits, { Length: TagDigits } hex]
            || !long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            || !ulong.TryParse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var tag))
            return s == OldestText;
        result = new EventPosition(number, tag);
        return true;
    }

    /// <inheritdoc/>
    public bool Equals(EventPosition other) => Number == other.Number && Tag == other.Tag;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is EventPosition other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Number, Tag);

    /// <summary>Returns a text that needs no escaping in a URL or a header.</summary>
    public override string ToString() =>
        this == Oldest ? OldestText : string.Create(CultureInfo.InvariantCulture, $"{Number}-{Tag:x16}");
}

/// <summary>Writes a position as its text. It is public for source-generated serializers.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class EventPositionConverter : JsonConverter<EventPosition>
{
    /// <inheritdoc/>
    public override EventPosition Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        EventPosition.TryParse(reader.GetString(), provider: null, out var position) ? position : throw new JsonException();

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, EventPosition value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
