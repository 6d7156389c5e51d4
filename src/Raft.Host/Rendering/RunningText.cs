using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Formats the running commands and the methods of replicated actors.</summary>
internal static class RunningText
{
    public const string Silence = "there is no leader, or it is silent or runs an earlier release.";

    private static readonly string[] Headings = ["KIND", "NAME", "RUNNING", "#AGE", "#BEHIND", "AWAITS", "CAUSE"];
    private static readonly string[] MethodHeadings =
        ["KIND", "METHOD", "#PER MIN", "#DONE", "#REFUSED", "#FAILED", "#MEDIAN", "#99 %", "LAST ERROR"];

    public static void Write(TextWriter output, RunningAnswer answer)
    {
        if (answer.Commands.Count > 0) Terminal.WriteTable(output, Headings, answer.Commands.Select(RowOf));
        if (answer is { Count: 0, SilentGroups: [] }) output.WriteLine("No command is running.");
        if (answer.Count > answer.Commands.Count)
            output.WriteLine($"{answer.Commands.Count} of {Readable.Number(answer.Count)} are shown: the oldest, and slow ones "
                + "with the longest queues.");
        foreach (var warning in answer.Warnings) Terminal.WriteLine(output, Readable.Printable(warning), Tone.Warning);
    }

    public static void Write(TextWriter output, MethodsAnswer answer)
    {
        Terminal.WriteTable(output, MethodHeadings, answer.Methods.Select(method => new TableRow(
            method.Failed > 0 ? Tone.Warning : Tone.Plain,
            method.Kind,
            method.Method,
            method.PerMinute,
            method.Done,
            method.Refused,
            method.Failed,
            Readable.Duration(TimeSpan.FromMilliseconds(method.MedianMs)),
            Readable.Duration(TimeSpan.FromMilliseconds(method.Percentile99Ms)),
            method.LastError is { } error ? $"{method.LastFailed}: {error}" : null)));
        if (answer.Processes.Count > 0)
            output.WriteLine(Readable.Printable($"in the last five minutes, on {string.Join(", ", answer.Processes)}"));
        foreach (var warning in answer.Warnings) Terminal.WriteLine(output, Readable.Printable(warning), Tone.Warning);
    }

    /// <summary>Writes the command of an actor and those that hold it up, down to the cause.</summary>
    public static void WriteChain(TextWriter output, ReplicatedActorAnswer actor)
    {
        if (!actor.LeaderAnswered) Terminal.WriteLine(output, $"What it runs is unknown: {Silence}", Tone.Warning);
        if (actor.Running is not { } running) return;
        Terminal.WriteTable(output, Headings, (running.Chain ?? []).Prepend(running).Select(RowOf));
        output.WriteLine();
    }

    private static TableRow RowOf(RunningCommandAnswer command) => new(
        command.Slow ? Tone.Warning : Tone.Plain,
        command.Kind,
        command.Name,
        command.Method,
        Readable.Duration(TimeSpan.FromSeconds(command.AgeSeconds)),
        command.Behind,
        command.AwaitsText + string.Join(',', command.Awaited.Select(actor => $" {actor.Kind} {actor.Name}")),
        command.Chain is [.., var cause] ? $"{cause.Kind} {cause.Name}" : null);
}
