using System.Text.Json;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>Finds the members of an enum that another one would read as something else, or not at all.</summary>
internal static class EnumChanges
{
    /// <param name="stored">The enum that wrote.</param>
    /// <param name="current">The enum that reads.</param>
    /// <param name="label">The member that has it.</param>
    /// <param name="name">The name of the enum that reads.</param>
    public static IEnumerable<Misreading> Between(ShapeType stored, ShapeType current, string label, string name)
    {
        var type = name.Split('#')[0];
        foreach (var (member, number) in stored.Numbers!.OrderBy(member => member.Value))
        {
            if (stored.Texts?.GetValueOrDefault(member) is { } text)
            {
                if (current.Texts?.Values.Contains(text, StringComparer.OrdinalIgnoreCase) != true)
                    yield return new($"{label} has stored \"{text}\", which {type} does not read", value => HasText(value, text));

                // Of several names for one number, the text has only one.
                else if (current.Texts.GetValueOrDefault(member) is { } own
                    && !own.Equals(text, StringComparison.OrdinalIgnoreCase))
                    yield return new(
                        $"{label} has stored {member} as \"{text}\", which is now another member of {type}",
                        value => HasText(value, text));
                continue;
            }

            // Of several names for one number, any may stay.
            var readAs = current.Numbers!.Where(other => other.Value == number).Select(other => other.Key).ToArray();
            var isMoved = current.Numbers!.TryGetValue(member, out var now) && now != number;
            if (!isMoved && readAs.Any(other => stored.Numbers!.TryGetValue(other, out var same) && same == number)) continue;
            var fate = readAs is [var first, ..] ? $"is now {type}.{first}" : $"{type} no longer has";
            yield return new(
                FormattableString.Invariant($"{label} has stored {member} as {number}, which {fate} (keep {member} = {number})"),
                value => HasNumber(value, number, stored.Flags));
        }
    }

    /// <summary>Flags are written as a list with commas.</summary>
    private static bool HasText(JsonElement value, string text) => value.ValueKind == JsonValueKind.String
        && (value.ValueEquals(text) || value.GetString()!.Split(", ").Contains(text));

    private static bool HasNumber(JsonElement value, decimal number, bool isFlags) =>
        value.ValueKind == JsonValueKind.Number && value.TryGetDecimal(out var found)
        && (found == number || (isFlags && number != 0 && ((Int128)found & (Int128)number) == (Int128)number));
}
