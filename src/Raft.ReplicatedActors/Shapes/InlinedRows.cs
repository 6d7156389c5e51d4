using System.Runtime.InteropServices;
using System.Text.Json;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>
/// Puts the rows of stored collections back into their state, where the reading type has an ordinary collection. So the build
/// from before such a change still serves the actor, in a rolling deploy and after a rollback.
/// </summary>
internal static class InlinedRows
{
    /// <summary>The size of an actor's rows up to which they are ever read as a whole.</summary>
    public const int MaxBytes = 64 << 20;

    private const int PageRows = 1024;

    /// <exception cref="ActorFailedException">The rows are too many, out of reach, or would be misread.</exception>
    public static ReadOnlyMemory<byte> For(NamedShape reader, ReadOnlyMemory<byte> state, ShapeHistory history)
    {
        if (reader.Shape.Types is null || !CollectionHandle.MayBeIn(state.Span)) return state;
        using var json = JsonDocument.Parse(state, new JsonDocumentOptions { MaxDepth = int.MaxValue });
        List<(Range, Action<Utf8JsonWriter>)> replacements = [];
        foreach (var (value, items) in PlacesIn(json.RootElement, TypeInShape.RootOf(reader.Shape)))
        {
            if (CollectionHandle.Parse(value.GetString()!) is not { } handle) continue;
            var text = JsonMarshal.GetRawUtf8Value(value);
            _ = state.Span.Overlaps(text, out var start);
            var shape = new StoredShape { Role = ShapeRole.Element, Kind = reader.Stored.Kind };
            shape.Text = new Shape(items.Reference, reader.Shape.Types).ToText();
            var rows = RowsOf(handle, NamedShape.Of(shape, version: 1), history);
            replacements.Add((start..(start + text.Length), writer => handle.Write(writer, rows)));
        }

        return replacements.Count == 0 ? state : CollectionHandle.Replace(state.Span, replacements);
    }

    /// <summary>Finds the texts where the type has an ordinary collection, each with the type of its elements.</summary>
    private static IEnumerable<(JsonElement Value, TypeInShape Items)> PlacesIn(JsonElement value, TypeInShape? declared)
    {
        if (declared is not { Type: { } known } type) return [];
        if (Reading.DiscriminatorIn(value, known.Discriminator) is { } id) type = type.Derived(id) ?? type;
        return value.ValueKind switch
        {
            JsonValueKind.String when type.Items is { } items && !known.Rows => [(value, items)],
            JsonValueKind.Array => value.EnumerateArray().SelectMany(item => PlacesIn(item, type.Items)),
            JsonValueKind.Object =>
                value.EnumerateObject().SelectMany(member => PlacesIn(member.Value, type.Items ?? type.Member(member.Name))),
            _ => [],
        };
    }

    private static IEnumerable<ElementRow> RowsOf(CollectionHandle handle, NamedShape reader, ShapeHistory history)
    {
        var bytes = 0L;
        for (var range = KeyRange.WithPrefix(handle.Id); !range.IsEmpty;)
        {
            if (RowScopes.Current is not { } scope || !scope.Has(handle) || bytes > MaxBytes)
                throw Outcomes.Unreadable(
                    $"The stored state of {reader.Stored.Kind} has {handle.Count} elements as rows, which this build can't read "
                    + "into an ordinary collection. Use a build in which the member is a stored collection.").ToException();
            var page = scope.Read(range, PageRows);
            foreach (var row in page.Rows)
            {
                bytes += row.Value.Length;
                yield return history.FindMisreading(reader, row.Value.Memory, row.Shape) is { } why
                    ? throw Outcomes.Unreadable(why).ToException()
                    : row;
            }

            range = range with { First = page.Keys.End! };
        }
    }
}
