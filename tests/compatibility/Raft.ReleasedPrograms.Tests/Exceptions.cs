namespace Raft.ReleasedPrograms.Tests;

/// <summary>Something that a program of the last release no longer does.</summary>
/// <param name="Check">The program, and "build", "tests" or the name of a <see cref="Run"/>.</param>
/// <param name="Text">What the compiler or the program has said.</param>
internal sealed record Failure(string Check, string Text);

/// <summary>The rules of <c>tests/compatibility/releases/exceptions.txt</c>.</summary>
internal static class Exceptions
{
    /// <summary>Returns where the failures, the exceptions and the steps in the changelog's first section disagree.</summary>
    public static IEnumerable<string> Problems(IReadOnlyCollection<Failure> failures, string[] exceptions, string[] changelog)
    {
        var section = changelog.SkipWhile(line => !IsRelease(line)).Skip(1).TakeWhile(line => !IsRelease(line)).ToHashSet();
        var unexplained = failures.ToHashSet();
        foreach (var line in exceptions.Where(line => line is [not '#', ..]))
        {
            if (line.Split('|', StringSplitOptions.TrimEntries) is not [var check, [_, ..] text, var step])
            {
                yield return $"This exception is not CHECK | TEXT | STEP: {line}";
                continue;
            }

            Failure[] explained =
                [.. failures.Where(one => one.Check == check && one.Text.Contains(text, StringComparison.Ordinal))];
            unexplained.ExceptWith(explained);
            if (explained is []) yield return $"Nothing fails like this, so delete the exception: {line}";
            if (!section.Contains($"#### {step}")) yield return $"The changelog's first section has no step '#### {step}'.";
        }

        foreach (var failure in unexplained.OrderBy(one => one.Check, StringComparer.Ordinal))
            yield return $"This failure has no exception: {failure.Check} | {failure.Text}";
    }

    private static bool IsRelease(string line) => line.StartsWith("## ", StringComparison.Ordinal);
}
