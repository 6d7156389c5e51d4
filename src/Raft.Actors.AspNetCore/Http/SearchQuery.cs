using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Raft.ReplicatedActors.Search;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Reads a search from a query. Unlike elsewhere, an empty value is not a missing one: it is the empty text.</summary>
internal static class SearchQuery
{
    private static readonly HashSet<string> OfOneValue = new(["is", "isNull"], StringComparer.OrdinalIgnoreCase);

    private static readonly HashSet<string> Conditions =
        new([.. OfOneValue, "in", "above", "atLeast", "below", "atMost", "startsWith"], StringComparer.OrdinalIgnoreCase);

    /// <exception cref="RequestProblemException">A parameter is invalid or repeated.</exception>
    public static StateSearch Of(HttpRequest request)
    {
        var (values, members) = (ValuesOf(request), MembersOf(request));

        // No index takes bounds of several members, and its refusal says more than that a parameter is repeated.
        var isRefused = members.Skip(values.Count).Distinct().Count() > 1;
        string? Bound(string name) =>
            !request.Query.TryGetValue(name, out var given) ? null : isRefused ? given[0] : QueryParameters.Text(request, name);

        return new StateSearch
        {
            Index = QueryParameters.Text(request, "index"),
            Is = values,
            Members = members,
            In = request.Query.TryGetValue("in", out var choices) ? [.. choices] : null,
            Above = Bound("above"),
            AtLeast = Bound("atLeast"),
            Below = Bound("below"),
            AtMost = Bound("atMost"),
            StartsWith = Bound("startsWith"),
            IsDescending = QueryParameters.Flag(request, "descending"),
            Prefix = QueryParameters.Text(request, "prefix"),
        };
    }

    /// <summary>Returns the <c>member</c> of each condition, with those of <c>is</c> and <c>isNull</c> first.</summary>
    private static string[] MembersOf(HttpRequest request)
    {
        if (!request.Query.TryGetValue("member", out var members)) return [];
        List<string> conditions = [];
        foreach (var pair in new QueryStringEnumerable(request.QueryString.Value))
        {
            if (pair.DecodeName().ToString() is var name && Conditions.Contains(name)) conditions.Add(name);
        }

        bool HasOneValue(int at) => at < conditions.Count && OfOneValue.Contains(conditions[at]);
        return members.Count < conditions.Count
            ? throw QueryParameters.Bad("member", "Give one member for each condition, in their order, or none at all.")
            : [.. members.Index().OrderByDescending(one => HasOneValue(one.Index)).Select(one => one.Item!)];
    }

    /// <summary>The parsed query has lost the order between <c>is</c> and <c>isNull</c>, which is that of a tuple.</summary>
    private static List<string?> ValuesOf(HttpRequest request)
    {
        List<string?> values = [];
        foreach (var pair in new QueryStringEnumerable(request.QueryString.Value))
        {
            var (name, value) = (pair.DecodeName().ToString(), pair.DecodeValue().ToString());
            if (name.Equals("is", StringComparison.OrdinalIgnoreCase)) values.Add(value);
            if (!name.Equals("isNull", StringComparison.OrdinalIgnoreCase)) continue;
            if (value != "true") throw QueryParameters.Bad("isNull", $"isNull is '{value}'; it must be true, or be left out.");
            values.Add(null);
        }

        return values;
    }
}
