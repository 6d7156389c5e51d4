using Google.Protobuf.Collections;
using Raft.Actors.Formatting;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Ordering;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Indexes;

/// <summary>Works out which rows of an index a search wants.</summary>
internal static class IndexRange
{
    private const int MaxChoices = 1000;

    /// <summary>Returns the ranges in ascending order.</summary>
    /// <exception cref="ArgumentException">A value does not suit the index.</exception>
    public static KeyRange[] Of(StateIndex index, SearchStates search)
    {
        var (start, part) = (StartOf(index, search), search.Equal.Count);
        if (search.Mode == SearchMode.Sum && (index.HasElements || part != index.Parts.Count - 1 || !index.Parts[part].IsNumber))
            throw new ArgumentException($"{index.Title} has no sum: that needs one number for each actor, as its last member.");
        if (search.Choices is not { } choices) return [Bounded(index, search, start, part)];
        if (choices.All.Count > MaxChoices || search.Bounds.Count > 0)
            throw new ArgumentException($"A search for one of several values can have {MaxChoices} of them, and no bound.");
        var keys = choices.All.Select(choice => start + KeyOf(index, part, choice.Values));
        return [.. keys.Distinct().Order(StringComparer.Ordinal).Select(KeyRange.WithPrefix)];
    }

    /// <summary>Returns what all rows of a search begin with.</summary>
    public static string StartOf(StateIndex index, SearchStates search) => index.Id + KeyOf(index, first: 0, search.Equal);

    private static KeyRange Bounded(StateIndex index, SearchStates search, string start, int part)
    {
        var range = KeyRange.WithPrefix(start);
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
