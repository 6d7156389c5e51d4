using Raft.Actors.Configuration;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The problems of a parameter, a header or a field that can't be honoured.</summary>
internal static class BadOption
{
    private const int MaxNameChars = 64;

    /// <summary>Returns the problem of a <c>parameter</c>, a <c>header</c> or a <c>field</c>.</summary>
    public static RequestProblemException Of(string kind, string why) =>
        RequestProblemException.BadRequest($"Invalid {(kind == "field" ? "body" : kind)}", $"{why} Nothing was changed.");

    /// <summary>Returns the problem of an unknown name. It lists the valid names, the nearest one first.</summary>
    public static RequestProblemException Unknown(
        string subject, string kind, string name, IEnumerable<(string Kind, string Name)> valid)
    {
        var typed = string.Concat(name.EnumerateRunes().Take(MaxNameChars));
        var byNearness = valid.OrderBy(known => Difference(typed, known.Name))
            .ThenByDescending(known => typed.AsSpan().CommonPrefixLength(known.Name));
        var advice = byNearness.ToArray() switch
        {
            [] => "It takes no options.",
            [var only] => $"It takes only the {only.Kind} {only.Name}.",
            [var nearest, .. var others] => $"The nearest valid name is the {nearest.Kind} {nearest.Name}; "
                + $"it also takes {string.Join(", ", others.Select(other => other.Name))}.",
        };
        return Of(kind, $"{subject} has the unknown {kind} '{typed}'. {advice}");
    }

    /// <summary>Without the division, the shortest name would be nearest to everything.</summary>
    private static double Difference(string one, string other) =>
        (double)Spelling.Distance(one.ToUpperInvariant(), other.ToUpperInvariant()) / Math.Max(one.Length, other.Length);
}
