using System.Globalization;
using System.Text.RegularExpressions;

namespace Raft.Mutants.Catalogues;

/// <summary>The format of tests/faults/mutants/catalogue.txt.</summary>
internal static partial class Catalogue
{
    /// <summary>Follows a seed of the targeted search.</summary>
    private const string Targeted = " targeted";

    /// <exception cref="MutantsException">The text is no catalogue.</exception>
    public static IReadOnlyList<Mutant> Parse(string text)
    {
        var entries = new List<(Mutant Mutant, List<Field> Fields)>();
        foreach (var (index, line) in text.ReplaceLineEndings("\n").Split('\n').Index())
        {
            if (string.IsNullOrWhiteSpace(line) || line.StartsWith('#')) continue;
            if (Heading().Match(line) is { Success: true } heading)
            {
                var number = int.Parse(heading.Groups["number"].Value, CultureInfo.InvariantCulture);
                if (number == 0 || entries.Any(entry => entry.Mutant.Number == number))
                    throw new MutantsException($"Line {index + 1} of the catalogue needs a number above 0 that is still free.");
                entries.Add((new Mutant(number, heading.Groups["name"].Value), []));
            }
            else if (line.StartsWith(' ') && entries is [.., (_, [.., var last] continued)])
                continued[^1] = last with { Value = $"{last.Value} {line.Trim()}".Trim() };
            else if (line.Split(':', 2) is [var key, var value] && entries is [.., (_, var fields)])
                fields.Add(new Field(key, value.Trim()));
            else
                throw new MutantsException($"Line {index + 1} of the catalogue is neither '[1-a-name]' nor a field below one.");
        }

        return [.. entries.Select(entry => Read(entry.Mutant, new Queue<Field>(entry.Fields)))];
    }

    /// <summary>Returns the catalogue with another seed for one mutant, and otherwise unchanged.</summary>
    public static string WithSeed(string text, Mutant mutant, long seed, bool isTargeted = false)
    {
        var lines = text.ReplaceLineEndings("\n").Split('\n').ToList();
        var first = lines.IndexOf($"[{mutant.Name}]");
        if (first < 0) throw new MutantsException($"The catalogue no longer has {mutant.Name}.");
        var last = lines.Index().Skip(first + 1)
            .TakeWhile(line => !line.Item.StartsWith('['))
            .Last(line => !string.IsNullOrWhiteSpace(line.Item) && !line.Item.StartsWith('#'));
        var field = $"seed: {seed}{(isTargeted ? Targeted : "")}";
        if (last.Item.StartsWith("seed:", StringComparison.Ordinal)) lines[last.Index] = field;
        else lines.Insert(last.Index + 1, field);
        return string.Join('\n', lines);
    }

    private static Mutant Read(Mutant mutant, Queue<Field> fields)
    {
        MutantsException Wrong(string what) =>
            new($"{mutant.Name}: {what}. tests/faults/mutants/README.md has the fields in order.");
        string? Optional(string key) => fields.TryPeek(out var next) && next.Key == key ? fields.Dequeue().Value : null;
        string Required(string key) => Optional(key) ?? throw Wrong(
            fields.TryPeek(out var next) ? $"'{next.Key}' is where '{key}' belongs" : $"'{key}' is missing");

        Required("bug");
        Required("source");
        while (Optional("type") is { } type)
            mutant = mutant with { Additions = [.. mutant.Additions, new Addition(type, Required("add"))] };
        for (var member = Required("member"); member is not null; member = Optional("member"))
            mutant = mutant with { Edits = [.. mutant.Edits, new Edit(member, Required("old"), Required("new"))] };
        if (Optional("test") is { } test)
        {
            Required("why");
            mutant = mutant with { Test = test };
        }
        else
        {
            for (var check = Required("check"); check is not null; check = Optional("check"))
                mutant = mutant with { Checks = [.. mutant.Checks, check] };
            mutant = mutant with { Options = Optional("options") ?? "" };
            if (Optional("seed") is { } text)
            {
                var isTargeted = text.EndsWith(Targeted, StringComparison.Ordinal);
                var digits = isTargeted ? text[..^Targeted.Length] : text;
                mutant = long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var seed)
                    ? mutant with { Seed = seed, IsTargeted = isTargeted }
                    : throw Wrong($"'{text}' is not a seed");
            }
        }

        return fields.TryPeek(out var extra) ? throw Wrong($"'{extra.Key}' does not belong there") : mutant;
    }

    [GeneratedRegex(@"^\[(?<name>(?<number>[0-9]{1,6})(-[a-z0-9]+)+)\]$")]
    private static partial Regex Heading();

    private sealed record Field(string Key, string Value);
}
