using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>A shape in the file of a user's unit test. Users keep such files: properties are added, never renamed.</summary>
internal sealed class ShapeEntry
{
    [JsonConverter(typeof(JsonStringEnumConverter<ShapeRole>))]
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public ShapeRole Role { get; set; }

    public string? Kind { get; set; }

    public string? Type { get; set; }

    public string? FullType { get; set; }

    /// <summary>The version of a state; 0 for anything else.</summary>
    public int Version { get; set; }

    /// <inheritdoc cref="OtherShape.IsStrict"/>
    public bool Strict { get; set; }

    public Shape? Shape { get; set; }

    public static ShapeEntry Of(NamedShape named) => new()
    {
        Role = named.Stored.Role,
        Kind = OrNull(named.Stored.Kind),
        Type = OrNull(named.Stored.Type),
        FullType = OrNull(named.Stored.FullType),
        Version = named.Stored.Role == ShapeRole.State ? named.Version : 0,
        Strict = named.Stored.IsStrict,
        Shape = named.Shape,
    };

    /// <param name="position">The entry's place in the file, which is in the order of time.</param>
    /// <returns>Null if the entry is incomplete.</returns>
    public NamedShape? ToShape(int position) => Shape?.IsValid() == true && Version is >= 0 and <= ushort.MaxValue
        ? NamedShape.Of(
            new StoredShape
            {
                Role = Role,
                Kind = Kind ?? "",
                Type = Type ?? "",
                FullType = FullType ?? "",
                Text = Shape.ToText(),
                Since = position,
                IsStrict = Strict,
            },
            Math.Max(1, Version))
        : null;

    private static string? OrNull(string text) => text.Length > 0 ? text : null;
}
