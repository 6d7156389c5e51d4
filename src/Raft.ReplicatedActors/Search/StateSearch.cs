using Raft.ReplicatedActors.Ordering;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Search;

/// <summary>
/// A search with its values as texts: what an operator asks, and the body of a search's <see cref="ActorMessage"/>. Numbers are
/// written as in JSON, dates as in ISO 8601, and enums by their names. A date without a time is that whole day in UTC.
/// </summary>
public sealed record StateSearch
{
    /// <summary>The name of the indexed member; empty to order by the actors' names.</summary>
    public string Index { get; init; } = "";

    /// <summary>The value to find, or those of a tuple's first members. The bounds apply to the member after these.</summary>
    public IReadOnlyList<string?> Is { get; init; } = [];

    /// <summary>The values of which the member after those of <see cref="Is"/> has one; null for any.</summary>
    public IReadOnlyList<string?>? In { get; init; }

    /// <summary>A lower bound that is left out.</summary>
    public string? Above { get; init; }

    /// <summary>A lower bound that is included.</summary>
    public string? AtLeast { get; init; }

    /// <summary>An upper bound that is left out.</summary>
    public string? Below { get; init; }

    /// <summary>An upper bound that is included.</summary>
    public string? AtMost { get; init; }

    /// <summary>The start of a text.</summary>
    public string? StartsWith { get; init; }

    /// <summary>
    /// The members of a tuple for which the values of <see cref="Is"/> are meant, followed by those of the other conditions. The
    /// search is refused if the index would apply one to another member. Empty to check nothing.
    /// </summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>Whether the highest value comes first.</summary>
    public bool IsDescending { get; init; }

    /// <summary>The start of the actors' names; empty for all.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>A bound on a whole tuple is left out, so a filter never takes a search for narrower than it is.</summary>
    internal static StateSearch Of(SearchStates search)
    {
        string? Bound(BoundKind kind) =>
            search.Bounds.FirstOrDefault(one => one.Kind == kind && one.Values.Count == 1)?.Values[0].Text;

        return new StateSearch
        {
            Index = search.Index,
            Is = [.. search.Equal.Select(value => value.HasText ? value.Text : null)],
            In = search.Choices?.All.Select(one => one.Values is [{ HasText: true } first, ..] ? first.Text : null).ToList(),
            Above = Bound(BoundKind.Above),
            AtLeast = Bound(BoundKind.AtLeast),
            Below = Bound(BoundKind.Below),
            AtMost = Bound(BoundKind.AtMost),
            StartsWith = Bound(BoundKind.StartsWith),
            IsDescending = search.IsDescending,
            Prefix = search.Prefix,
        };
    }

    /// <exception cref="ArgumentException">It is a text that no index can have.</exception>
    internal static SearchValue ValueOf(object? value) =>
        OrderedType.TextOf(value) is { } text ? new SearchValue { Text = SortKeys.Checked(text) } : new SearchValue();

    internal SearchStates ToRequest()
    {
        (BoundKind Kind, string? Text)[] bounds =
        [
            (BoundKind.Above, Above), (BoundKind.AtLeast, AtLeast), (BoundKind.Below, Below), (BoundKind.AtMost, AtMost),
            (BoundKind.StartsWith, StartsWith),
        ];
        var search = new SearchStates { Index = Index, IsDescending = IsDescending, Prefix = Prefix };
        search.Equal.Add(Is.Select(ValueOf));
        if (In is not null) search.Choices = new() { All = { In.Select(one => new SearchBound { Values = { ValueOf(one) } }) } };
        foreach (var (kind, text) in bounds.Where(bound => bound.Text is not null))
            search.Bounds.Add(new SearchBound { Kind = kind, Values = { ValueOf(text) } });
        return search;
    }
}
