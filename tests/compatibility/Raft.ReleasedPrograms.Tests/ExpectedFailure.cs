namespace Raft.ReleasedPrograms.Tests;

/// <summary>Something that a program of the last release no longer does.</summary>
/// <param name="Check">The program, and "build", "tests" or the name of a <see cref="Run"/>.</param>
/// <param name="Text">What the compiler or the program has said.</param>
internal sealed record Failure(string Check, string Text);

/// <summary>A line of <c>tests/compatibility/releases/exceptions.txt</c>.</summary>
/// <param name="Check">That of the failure.</param>
/// <param name="Text">A part of the failure's text.</param>
/// <param name="Step">A heading in the changelog.</param>
internal sealed record ExpectedFailure(string Check, string Text, string Step)
{
    /// <summary>A variable that the step sets.</summary>
    public KeyValuePair<string, string>? Sets { get; private init; }

    /// <summary>A text that the step removes from the program's settings.</summary>
    public string? Removes { get; private init; }

    public bool HasRemedy => Sets is not null || Removes is not null;

    public static ExpectedFailure[] Parse(IEnumerable<string> lines) =>
        [.. lines.Where(line => line is [not '#', ..]).Select(ParseLine)];

    /// <summary>Returns where the failures, the exceptions and the steps in the changelog's first section disagree.</summary>
    public static string[] Problems(IReadOnlyCollection<Failure> failures, ExpectedFailure[] exceptions, string[] changelog)
    {
        static bool IsInSection(string line) => !line.StartsWith("## ", StringComparison.Ordinal);
        var section = changelog.SkipWhile(IsInSection).Skip(1).TakeWhile(IsInSection).ToHashSet();
        return
        [
            .. from exception in exceptions
               where !failures.Any(exception.Explains)
               select $"Nothing fails like this, so delete the exception: {exception.Check} | {exception.Text}",
            .. from step in exceptions.Select(exception => $"#### {exception.Step}").Except(section)
               select $"The changelog's first section has no step '{step}'.",
            .. from failure in failures.Distinct().OrderBy(failure => failure.Check, StringComparer.Ordinal)
               where !exceptions.Any(exception => exception.Explains(failure))
               select $"This failure has no exception: {failure.Check} | {failure.Text}",
        ];
    }

    public bool Explains(Failure failure) => failure.Check == Check && failure.Text.Contains(Text, StringComparison.Ordinal);

    private static ExpectedFailure ParseLine(string line) => line.Split('|', StringSplitOptions.TrimEntries) switch
    {
        [var check, [_, ..] text, var step] => new(check, text, step),
        [var check, [_, ..] text, var step, var remedy] when remedy.Split(' ', 2) is ["remove", var setting] =>
            new(check, text, step) { Removes = setting },
        [var check, [_, ..] text, var step, var remedy] when remedy.Split([' ', '='], 3) is ["set", var name, var value] =>
            new(check, text, step) { Sets = new(name, value) },
        _ => throw new FormatException($"This exception is not CHECK | TEXT | STEP [| set NAME=VALUE or remove TEXT]: {line}"),
    };
}
