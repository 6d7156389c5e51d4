using System.Text.Json;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Rows;

/// <summary>Finds what was in the place of each stored collection before a command, even if that has replaced it.</summary>
internal sealed class CollectionOrigins
{
    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    /// <summary>The id of a collection, with the id of the former one or the text of each element of an ordinary one.</summary>
    private readonly HashSet<(string Id, string Former)> _pairs = [];
    private readonly HashSet<string> _replaced = [];

    public CollectionOrigins(ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after)
    {
        using var former = JsonDocument.Parse(before, AnyDepth);
        using var now = JsonDocument.Parse(after, AnyDepth);
        Compare(former.RootElement, now.RootElement);
    }

    /// <summary>Whether an element was in a collection, or in one whose place that has taken.</summary>
    public bool Had(string id, ElementRow element) => element.Key.StartsWith(id, StringComparison.Ordinal)
        || _pairs.Contains((id, element.Key.Length > 0 ? element.Key[..id.Length] : element.Value.ToStringUtf8()));

    /// <summary>Whether another collection has the place of this one, which may live on elsewhere.</summary>
    public bool IsReplaced(string id) => _replaced.Contains(id);

    private static string? IdOf(JsonElement value) =>
        value.ValueKind == JsonValueKind.String ? CollectionHandle.Parse(value.GetString()!)?.Id : null;

    private static IEnumerable<(string Place, JsonElement Value)> PartsOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => value.EnumerateArray().GroupBy(MarkOf)
            .SelectMany(same => same.Select((item, index) => ($"{index} of {same.Count()} {same.Key}", item))),
        JsonValueKind.Object => value.EnumerateObject().Select(member => (member.Name, member.Value)),
        _ => [],
    };

    /// <summary>An element of a list may have moved, so its first plain value stands for its place.</summary>
    private static string MarkOf(JsonElement item) => item.ValueKind != JsonValueKind.Object ? "" : item.EnumerateObject()
        .Where(one => one.Value.ValueKind is not (JsonValueKind.Array or JsonValueKind.Object) && IdOf(one.Value) is null)
        .Where(one => !one.Name.StartsWith('$')).Select(one => one.Value.GetRawText()).FirstOrDefault("");

    private void Compare(JsonElement former, JsonElement now)
    {
        foreach (var (then, part) in PartsOf(former).Join(PartsOf(now), one => one.Place, one => one.Place, ValueTuple.Create))
            Compare(then.Value, part.Value);
        if (IdOf(now) is not { } id) return;
        if (IdOf(former) is { } replaced && replaced != id && _replaced.Add(replaced)) _pairs.Add((id, replaced));
        _pairs.UnionWith(PartsOf(former).Select(element => (id, element.Value.GetRawText())));
    }
}
