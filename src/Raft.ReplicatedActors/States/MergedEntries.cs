using System.Globalization;
using System.Text.Json;

namespace Raft.ReplicatedActors.States;

/// <summary>Finds local dates in a set or among keys that would become one as they are read.</summary>
internal sealed class MergedEntries(bool countsSkippedTimes)
{
    /// <summary>For each type of collection, how many more entries its JSON has than its objects. The order may differ.</summary>
    private readonly Dictionary<StoredType, long> _lost = [];

    /// <summary>Returns a type of collection that has lost entries; null if there is none.</summary>
    /// <param name="graph">The type of the value.</param>
    /// <param name="stored">Its JSON.</param>
    /// <param name="read">What was read from that.</param>
    /// <param name="countsSkippedTimes">Whether a key in a skipped hour counts as lost: it is read as the hour after.</param>
    public static Type? Find(TypeGraph graph, ReadOnlyMemory<byte> stored, object? read, bool countsSkippedTimes)
    {
        using var json = JsonDocument.Parse(stored, new() { MaxDepth = JsonContracts.MaxDepthOf(graph.Contract.Options) });
        var counts = new MergedEntries(countsSkippedTimes);
        counts.Add(graph.Root, json.RootElement);
        counts.Subtract(graph.Root, read);
        return counts._lost.FirstOrDefault(one => one.Value > 0).Key?.Type;
    }

    private static bool IsSkipped(string date) => date is [.., '+' or '-', _, _, ':', _, _]
        && DateTimeOffset.TryParse(date, CultureInfo.InvariantCulture, out var local)
        && TimeZoneInfo.Local.IsInvalidTime(local.DateTime);

    private void Add(StoredType declared, JsonElement value, StoredType? set = null)
    {
        var type = declared.Of(value);
        if (countsSkippedTimes && set is not null && type.Type == typeof(DateTime) && IsSkipped(value.ToString())) Count(set, 1);
        if (type.Converter is not null || value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array)) return;
        if (type.Element is { } element)
        {
            var items = value.ValueKind == JsonValueKind.Array
                ? value.EnumerateArray()
                : value.EnumerateObject().Select(entry => entry.Value);
            foreach (var item in items)
            {
                Count(type, 1);
                Add(element, item, type is { IsUnordered: true, Key: null } ? type : null);
            }

            if (countsSkippedTimes && type.Key?.Type == typeof(DateTime) && value.ValueKind == JsonValueKind.Object)
                Count(type, value.EnumerateObject().Count(entry => IsSkipped(entry.Name)));
        }

        foreach (var member in value.ValueKind == JsonValueKind.Object ? type.Members : [])
        {
            if (member.Type is { } held && value.TryGetProperty(member.Property.Name, out var part)) Add(held, part, set);
        }
    }

    private void Subtract(StoredType declared, object? value)
    {
        if (value is null || declared.Converter is not null) return;
        var type = declared.Of(value);
        foreach (var (_, item) in type.Element is null ? [] : type.ElementsOf(value))
        {
            Count(type, -1);
            Subtract(type.Element!, item);
        }

        foreach (var member in type.Members.Where(member => member.Type is not null))
            Subtract(member.Type!, member.ValueIn(value));
    }

    private void Count(StoredType collection, int change)
    {
        if (collection.IsUnordered) _lost[collection] = _lost.GetValueOrDefault(collection) + change;
    }
}
