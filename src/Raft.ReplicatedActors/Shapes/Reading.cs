using System.Text.Json;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>A way in which a type would misread what another one has written.</summary>
/// <param name="Why">A clause that names the type and the member.</param>
/// <param name="Affects">Whether it concerns a value that is written at its place.</param>
internal sealed record Misreading(string Why, Func<JsonElement, bool> Affects);

/// <summary>
/// How a type reads the JSON of another one, at one place of a value. A change often concerns only some values, such as those
/// with a new member of an enum, so the stored value has the last word.
/// </summary>
internal sealed class Reading
{
    public List<Misreading> Misreadings { get; } = [];

    public Dictionary<string, Reading> Members { get; } = new(StringComparer.Ordinal);

    public Reading? Keys { get; set; }

    public Reading? Items { get; set; }

    /// <summary>The member that names a derived type; null if there is none.</summary>
    public string? Discriminator { get; set; }

    public Dictionary<string, Reading> Derived { get; } = new(StringComparer.Ordinal);

    /// <summary>Returns the value of an object's discriminator; null if it has none.</summary>
    public static string? DiscriminatorIn(JsonElement value, string? member) =>
        member is not null && value.ValueKind == JsonValueKind.Object && value.TryGetProperty(member, out var id)
            ? id.ToString()
            : null;

    /// <summary>With <c>ReferenceHandler.Preserve</c>, a list is an object around its elements.</summary>
    public static JsonElement Unwrapped(JsonElement value) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty("$values", out var items) ? items : value;

    /// <summary>Returns the first misreading that concerns a value; null if the value is read as it was written.</summary>
    public Misreading? FindIn(JsonElement value) =>
        DiscriminatorIn(value, Discriminator) is { } id && Derived.TryGetValue(id, out var derived) && derived != this
            ? derived.FindInOwn(value)
            : FindInOwn(value);

    private Misreading? FindInOwn(JsonElement value)
    {
        // The object that a reference stands for is looked at where it is written.
        if (value.ValueKind == JsonValueKind.Object && value.TryGetProperty("$ref", out _)) return null;
        value = Unwrapped(value);
        return Misreadings.Find(one => one.Affects(value)) ?? value.ValueKind switch
        {
            JsonValueKind.Array when Items is not null => First(value.EnumerateArray().Select(Items.FindIn)),
            JsonValueKind.Object => First(value.EnumerateObject().Where(member => member.Name != "$id").Select(FindIn)),
            _ => null,
        };
    }

    private static Misreading? First(IEnumerable<Misreading?> found) => found.FirstOrDefault(one => one is not null);

    private Misreading? FindIn(JsonProperty member) => Keys?.FindIn(JsonSerializer.SerializeToElement(member.Name))
        ?? (Items ?? Members.GetValueOrDefault(member.Name))?.FindIn(member.Value);
}
