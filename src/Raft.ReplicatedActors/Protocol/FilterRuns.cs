namespace Raft.ReplicatedActors.Protocol;

/// <summary>
/// Commands that run only the filters of another command. The mark is a part of the type's name, so that a leader of an earlier
/// release finds no handler. It would ignore a new field, and run the handler a second time.
/// </summary>
internal static class FilterRuns
{
    private const string Mark = "(filters) ";

    /// <summary>The result has no full name, because that would be found by its last part.</summary>
    public static Call Of(Call command) =>
        new(command) { Type = Mark + (command.FullType.Length > 0 ? command.FullType : command.Type), FullType = "" };

    public static bool Is(Call call) => call.Type.StartsWith(Mark, StringComparison.Ordinal);

    /// <summary>Whether the leader has found no handler for such a command itself, rather than for a call of a filter.</summary>
    public static bool IsUnknown(Call run, Outcome outcome) =>
        outcome.Setback == Setback.Unsupported && outcome.Refused.Contains(run.Type, StringComparison.Ordinal);

    /// <summary>Returns a call that names the handler of a command, or the one whose filters it runs.</summary>
    public static Call Unmarked(Call call) =>
        Is(call) ? new Call { Kind = call.Kind, FullType = call.Type[Mark.Length..] } : call;
}
