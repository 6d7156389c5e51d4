using Google.Protobuf.Collections;
using Raft.Actors.Formatting;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Ordering;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Indexes;

/// <summary>Works out which rows of an index a search wants.</summary>
internal static class IndexRange
{
    /// <exception cref="ArgumentException">A value does not suit the index.</exception>
    public static KeyRange Of(StateIndex index, SearchStates search)
    {
        var (start, part) = (index.Id + KeyOf(index, first: 0, search.Equal), search.Equal.Count);
        var range = KeyRange.WithPrefix(start) with { IsDescending = search.IsDescending };
        foreach (var bound in search.Bounds)
        {
            var key = start + KeyOf(index, part, bound.Values);
            if (bound.Values.Count == 0 || key[start.Length] == SortKeys.Null[0])
                throw new ArgumentException($"Null and NaN can't be bounds for {index.Title}: nothing is above or below them.");
            var (first, end) = bound.Kind switch
            {
                BoundKind.AtLeast => (key, null),
                BoundKind.Above => (RowKey.After(key)!, null),
                BoundKind.AtMost => (start + SortKeys.AboveNull, RowKey.After(key)),
                BoundKind.Below => (start + SortKeys.AboveNull, key),
                _ when index.Parts[part].IsText && start + SortKeys.OfStart(bound.Values[0].Text) is var prefix =>
                    (prefix, RowKey.After(prefix)),
                _ => throw new ArgumentException($"{index.Title} is not a text, so it has no start: search for a range."),
            };
            if (string.CompareOrdinal(first, range.First) > 0) range = range with { First = first };
            if (end is not null && string.CompareOrdinal(end, range.End) < 0) range = range with { End = end };
        }

        return range;
    }

    private static string KeyOf(StateIndex index, int first, RepeatedField<SearchValue> values) =>
        first + values.Count > index.Parts.Count
            ? throw new ArgumentException(
                $"{index.Title} has {Readable.Count(index.Parts.Count, "member")}, and the search has values for "
                + $"{first + values.Count}. Bounds apply to the member after those that must be equal.")
            : string.Concat(values.Select((value, at) => KeyOf(index, index.Parts[first + at], value)));

    private static string KeyOf(StateIndex index, OrderedType part, SearchValue value) => !value.HasText
        ? SortKeys.Null
        : part.Key(part.Parse(value.Text) ?? throw new ArgumentException($"{index.Title} needs {part.Expected}."));
}
