using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>Finds the part of a value that can't be written, by writing smaller and smaller parts of it.</summary>
internal static class WriteFailures
{
    /// <summary>Bounds the search in a long chain of objects.</summary>
    private const int MaxSteps = 128;

    /// <summary>The length of the path that is shown of a value that is too deep.</summary>
    private const int ShownSteps = 3;

    /// <summary>Whether the serializer or a getter throws such an exception for a value that it can't handle.</summary>
    public static bool Is(Exception failure) => failure
        is JsonException or NotSupportedException or InvalidOperationException or NullReferenceException or ArgumentException;

    public static string Cycle(ValuePath path, ValuePath first) =>
        $"{path} refers back to {first}, and JSON can't store a cycle: keep a key in its place, mark it with [JsonIgnore], or "
        + "set ReferenceHandler.Preserve in the codec's options.";

    /// <summary>Returns sentences with the path and the remedy.</summary>
    public static string Explain(Exception failure, JsonContracts contracts, StoredType root, object? value, ValuePath path)
    {
        var part = new Part(root, value, path);
        var steps = new List<Part> { part };
        while (steps.Count < MaxSteps && part.Value is not null && PartsOf(part, contracts).FirstOrDefault(Fails) is { } inner)
        {
            if (steps.Find(step => ReferenceEquals(step.Value, inner.Value)) is { } first) return Cycle(inner.Path, first.Path);
            steps.Add(part = inner);
        }

        if (failure.GetBaseException().Message.Contains("depth", StringComparison.OrdinalIgnoreCase))
            return $"{steps[Math.Min(ShownSteps, steps.Count - 1)].Path} is nested more than "
                + $"{JsonContracts.MaxDepthOf(contracts.Writing)} levels deep: keep the parts in a list, or raise MaxDepth in "
                + "the codec's options.";
        if (IsUnassigned(part.Value))
            return $"{part.Path} is a default {part.Type.Type.Name.Split('`')[0]}, which can't be written as JSON: assign it, "
                + "or make it nullable.";
        var remedy = failure.Message.Contains("polymorphic", StringComparison.Ordinal)
            ? "Add a [JsonDerivedType] for it."
            : "Use another type, add a [JsonConverter], or mark it with [JsonIgnore] if it need not be kept.";
        return $"{part.Path} can't be written as JSON: {failure.Message} {remedy}";
    }

    private static bool IsUnassigned(object? value) => value is JsonElement { ValueKind: JsonValueKind.Undefined }
        || (value?.GetType() is { } type && type.Name == typeof(ImmutableArray<>).Name
            && type.GetProperty(nameof(ImmutableArray<>.IsDefault))!.GetValue(value) is true);

    private static IEnumerable<Part> PartsOf(Part part, JsonContracts contracts)
    {
        var (type, value) = (part.Type.Of(part.Value!), part.Value!);
        if (type.Json.Kind == JsonTypeInfoKind.Object)
            return type.Json.Properties.Where(property => property.Get is not null)
                .Select(property => PartOf(new StoredMember(property, contracts), part)).OfType<Part>();
        try
        {
            return type.Element is { } element
                ? [.. type.ElementsOf(value).Select((item, i) => new Part(element, item.Value, part.Path.Element(item.Key ?? i)))]
                : [];
        }
        catch (Exception e) when (Is(e))
        {
            return [];
        }
    }

    private static Part? PartOf(StoredMember member, Part owner)
    {
        if (member.Type is not { } type) return null;
        try
        {
            return new Part(type, member.ValueIn(owner.Value!), owner.Path.Member(member.Name));
        }
        catch (Exception e) when (Is(e))
        {
            return new Part(type, Value: null, owner.Path.Member(member.Name), HasThrown: true);
        }
    }

    private static bool Fails(Part part)
    {
        try
        {
            if (part.Value is not null) JsonSerializer.Serialize(Stream.Null, part.Value, part.Type.Json);
            return part.HasThrown;
        }
        catch (Exception e) when (Is(e))
        {
            return true;
        }
    }

    private sealed record Part(StoredType Type, object? Value, ValuePath Path, bool HasThrown = false);
}
