using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Raft.ReplicatedActors.Search;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>Reads a search from a query. Unlike elsewhere, an empty value is not a missing one: it is the empty text.</summary>
internal static class SearchQuery
{
    /// <exception cref="RequestProblemException">A parameter is invalid or repeated.</exception>
    public static StateSearch Of(HttpRequest request)
    {
        string? Bound(string name) => request.Query.ContainsKey(name) ? QueryParameters.Text(request, name) : null;
        return new StateSearch
        {
            Index = QueryParameters.Text(request, "index"),
            Is = ValuesOf(request),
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
