using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Formats what <c>raft kinds</c> says of searches, indexes and projections.</summary>
internal static partial class StatesText
{
    private const int MaxCellChars = 160;

    private static readonly string[] IndexHeadings = ["KIND", "INDEX", "#ACTORS", "STATUS"];
    private static readonly string[] ProjectionHeadings = ["KIND", "PROJECTION", "#BEHIND", "STATUS"];

    /// <summary>Writes a page of a search. The indexed member has a column if the states store it.</summary>
    public static void Write(TextWriter output, SearchAnswer page, string index)
    {
        static JsonElement? ShownOf(MatchedActorAnswer actor) => actor.ReadableState ?? actor.State;
        string? ValueOf(MatchedActorAnswer actor) => ShownOf(actor) is { ValueKind: JsonValueKind.Object } state
            ? state.EnumerateObject().Where(member => member.Name.Equals(index, StringComparison.OrdinalIgnoreCase))
                .Select(member => SummaryOf(member.Value)).FirstOrDefault()
            : null;

        var hasValues = page.Actors.Any(actor => ValueOf(actor) is not null);
        Terminal.WriteTable(
            output,
            hasValues ? ["NAME", Readable.Printable(index.ToUpperInvariant()), "STATE"] : ["NAME", "STATE"],
            from actor in page.Actors
            let state = ShownOf(actor) is { } json ? SummaryOf(json) : actor.StateBytes is null ? "null" : "not JSON"
            select hasValues ? new TableRow(Tone.Plain, actor.Name, ValueOf(actor), state) : new(Tone.Plain, actor.Name, state));
    }

    /// <summary>Writes the result of comparing indexes with states.</summary>
    public static void Write(TextWriter output, IndexCheckAnswer check)
    {
        foreach (var problem in check.Problems) Terminal.WriteLine(output, Readable.Printable(problem), Tone.Bad);
        var compared = $"Compared {Readable.Count(check.Actors, "actor")}{(check.Complete ? "" : ", but not all")}.";
        output.WriteLine(check.Problems.Count == 0 ? $"{compared} No index differs from the states." : compared);
    }

    /// <summary>Writes the indexes and the projections, if there are any.</summary>
    public static void WriteDerived(TextWriter output, IReadOnlyList<KindAnswer> kinds)
    {
        WriteUnlessEmpty(output, IndexHeadings, [.. kinds.SelectMany(kind => kind.Indexes ?? [], RowOf)]);
        WriteUnlessEmpty(output, ProjectionHeadings, [.. kinds.SelectMany(kind => kind.Projections ?? [], RowOf)]);
    }

    private static void WriteUnlessEmpty(TextWriter output, string[] headings, TableRow[] rows)
    {
        if (rows.Length == 0) return;
        output.WriteLine();
        Terminal.WriteTable(output, headings, rows);
    }

    private static TableRow RowOf(KindAnswer kind, IndexAnswer index)
    {
        var (tone, status) = index switch
        {
            { Problem: { } problem } => (Tone.Bad, $"blocked: {problem}"),
            { Complete: false } => (Tone.Warning, $"being built, {100 * index.Actors / Math.Max(1, kind.Actors)}%"),
            _ => (Tone.Plain, "complete"),
        };
        return new TableRow(tone, kind.Kind, index.Name, index.Actors, status);
    }

    private static TableRow RowOf(KindAnswer kind, ProjectionAnswer projection)
    {
        var (tone, status) = projection switch
        {
            { Problem: { } problem } => (Tone.Warning, $"failing: {problem}"),
            { InPass: true } => (Tone.Plain, "in a pass over all actors"),
            _ => (Tone.Plain, projection.Behind > 0 ? "catching up" : "up to date"),
        };
        return new TableRow(tone, kind.Kind, projection.Name, projection.Behind, status);
    }

    private static string SummaryOf(JsonElement json)
    {
        var text = Rows().Replace(
            json.GetRawText(), rows => Readable.Count(long.Parse(rows.Groups[1].Value, CultureInfo.InvariantCulture), "element"));
        var start = string.Concat(text.EnumerateRunes().Take(MaxCellChars));
        return start.Length < text.Length ? $"{start}…" : text;
    }

    /// <summary>The text that stands for a stored collection, with the number of its elements.</summary>
    [GeneratedRegex(@"(?<!\\)""\$rows:[^"":]+:[^"":]*:-?[0-9]+:([0-9]{1,10}):-?[0-9]+""")]
    private static partial Regex Rows();
}
