using System.Globalization;
using System.Text;
using Raft.Actors.Log;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Scenarios;

/// <summary>
/// Logs as the paper draws them: <c>1 1 4</c> is a log by its terms, <c>1 1:a 4:b</c> names commands as well. An entry
/// without a command stands for any entry of its term.
/// </summary>
internal static class ScenarioLog
{
    /// <summary>
    /// Creates the entries of a drawn log. An entry without a command gets one that names its index and term.
    /// </summary>
    /// <param name="drawn">The entries.</param>
    /// <param name="after">The index before the first one.</param>
    /// <param name="hasNoOps">Whether an entry without a command is a no-op instead.</param>
    public static IReadOnlyList<LogEntry> Entries(string drawn, long after, bool hasNoOps) =>
    [
        .. from e in Parse(drawn).Index()
           let index = new LogIndex(after + e.Index + 1)
           let command = e.Item.Command ?? (hasNoOps ? null : $"{index}@{e.Item.Term}")
           select new LogEntry(
               index, e.Item.Term, command is null ? EntryKind.NoOp : EntryKind.Command, Encoding.UTF8.GetBytes(command ?? "")),
    ];

    /// <summary>Whether a log matches the drawn one.</summary>
    public static bool Is(RaftLog log, string drawn)
    {
        var expected = Parse(drawn);
        return expected.Count == log.LastIndex.Value
            && expected.Index().All(e => IsEntry(log[new LogIndex(e.Index + 1)], e.Item));
    }

    /// <summary>Draws a log.</summary>
    public static string Draw(RaftLog log) =>
        log.LastIndex == LogIndex.Zero
            ? "empty"
            : string.Join(' ', log.Range(new LogIndex(1), log.LastIndex)
                .Select(e => e.Kind == EntryKind.Command ? $"{e.Term}:{Text(e)}" : $"{e.Term}"));

    private static bool IsEntry(LogEntry entry, (Term Term, string? Command) drawn) =>
        entry.Term == drawn.Term
        && (drawn.Command is null || (entry.Kind == EntryKind.Command && Text(entry) == drawn.Command));

    private static string Text(LogEntry entry) => Encoding.UTF8.GetString(entry.Command.Span);

    private static List<(Term Term, string? Command)> Parse(string drawn) =>
    [
        .. from entry in drawn.Split(' ', StringSplitOptions.RemoveEmptyEntries)
           let parts = entry.Split(':', 2)
           select (TermOf(parts[0], drawn), parts.Length == 2 ? parts[1] : null),
    ];

    private static Term TermOf(string word, string drawn) => long.TryParse(word, CultureInfo.InvariantCulture, out var term)
        ? new Term(term)
        : throw new ArgumentException(
            $"'{word}' in the log '{drawn}' is no term. Spaces separate entries such as '1 2:a', so a command can't have one. "
            + "Use a command without spaces, or check it with ExpectApplied.");
}
