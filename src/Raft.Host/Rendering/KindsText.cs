using System.Text.Encodings.Web;
using System.Text.Json;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft kinds</c>.</summary>
internal static class KindsText
{
    private static readonly JsonSerializerOptions Indented =
        new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly string[] KindHeadings = ["KIND", "#ACTORS", "#BYTES", "#COMMANDS/MIN"];
    private static readonly string[] CallHeadings =
        ["KIND", "CALLS", "#DONE", "#REFUSED", "#FAILED", "#UNANSWERED", "#MEDIAN", "#99 %"];

    private static readonly string[] FailedHeadings =
        ["FAILED MESSAGES", "#RETRYING", "#WAITING", "#PARKED", "#BEHIND", "#REFUSED"];
    private static readonly string[] BusyHeadings = ["BUSIEST", "NAME", "GROUP", "#COMMANDS/MIN"];
    private static readonly string[] ActorHeadings = ["NAME", "GROUP", "#BYTES"];
    private static readonly string[] CommandHeadings = ["#INDEX", "#AGO", "COMMAND", "FROM", "OUTCOME", "#TOOK", "ERROR"];

    /// <summary>Writes all kinds and the busiest actors.</summary>
    public static void Write(TextWriter output, KindsAnswer answer)
    {
        Terminal.WriteTable(output, KindHeadings, answer.Kinds.Select(kind => new TableRow(
            Tone.Plain, kind.Kind, kind.Actors, kind.Bytes, kind.CommandsPerMinute)));
        output.WriteLine();
        Terminal.WriteTable(output, CallHeadings, answer.Kinds.SelectMany(kind => (TableRow[])
        [
            Row(kind.Kind, "commands", kind.Commands), Row(kind.Kind, "queries", kind.Queries),
        ]));
        output.WriteLine($"since the start of {string.Join(", ", answer.Processes)}");
        WriteTrouble(output, answer);
        WriteWorkflows(output, [.. answer.Kinds.Where(kind => kind.PausedWorkflows is not null)]);
        StatesText.WriteDerived(output, answer.Kinds);
        if (answer.Busiest.Count == 0) return;
        output.WriteLine();
        Terminal.WriteTable(output, BusyHeadings, answer.Busiest.Select(actor => new TableRow(
            Tone.Plain, actor.Kind, actor.Name, actor.Group, actor.CommandsPerMinute)));
    }

    /// <summary>Writes a page of actors.</summary>
    public static void Write(TextWriter output, ActorPageAnswer page) => Terminal.WriteTable(
        output,
        ActorHeadings,
        page.Actors.Select(actor => new TableRow(Tone.Plain, actor.Name, actor.Group, actor.Bytes)));

    /// <summary>Writes an actor with its state.</summary>
    public static void Write(TextWriter output, ReplicatedActorAnswer actor)
    {
        var state = actor.Exists ? $"{Readable.Bytes(actor.Bytes)}, " : "no state, ";
        output.WriteLine(Readable.Printable(
            $"{actor.Kind} {actor.Name}: {state}group {actor.Group} at index {actor.Index}, version {actor.Version}"));
        if (actor.IsWorkflow) output.WriteLine("It is a workflow: raft workflows show KIND ID has its steps.");
        RunningText.WriteChain(output, actor);
        if ((actor.ReadableState ?? actor.State) is { } json)
        {
            foreach (var line in JsonSerializer.Serialize(json, Indented).Split('\n')) output.WriteLine(Readable.Printable(line));
        }
        else if (actor.StateBytes is { } bytes)
        {
            output.WriteLine(Convert.ToHexStringLower(bytes));
        }

        WriteReminders(output, actor.Reminders, actor.Postponed ?? []);
        if (actor.InboxMessages > 0)
            Terminal.WriteLine(output, $"messages in its inbox: {Readable.Number(actor.InboxMessages)}", Tone.Warning);
        output.WriteLine();
        Terminal.WriteTable(output, CommandHeadings, actor.Commands.Select(command => new TableRow(
            command.Outcome == "done" ? Tone.Plain : Tone.Warning,
            command.Index,
            Ago(command.AgeSeconds),
            command.Message,
            command.Sender,
            command.Outcome,
            Latency(command.DurationMs),
            command.Error)));
        output.WriteLine(actor.CommandsSince == 0
            ? "The node has handled no commands since its start."
            : $"The node remembers the commands since index {actor.CommandsSince}, except timers' ticks that stored nothing.");
    }

    /// <summary>The date of a postponed reminder has passed, and says nothing any more.</summary>
    private static void WriteReminders(TextWriter output, IEnumerable<ReminderAnswer> all, IEnumerable<PostponedAnswer> postponed)
    {
        foreach (var (method, reminder, until, why) in postponed)
        {
            var what = reminder is null ? $"a message {method}" : $"reminder {reminder}";
            Terminal.WriteLine(output, Readable.Printable($"{what} is postponed until {until:u}. {why}"), Tone.Warning);
        }

        foreach (var reminder in all.ExceptBy(postponed.Select(one => one.Reminder), one => one.Name))
        {
            var due = reminder.DueInSeconds is { } seconds ? $" in {Ago(seconds)}" : "";
            var date = reminder.DueAt is { } at ? $", at {at:u}" : "";
            var period = reminder.PeriodSeconds is { } every ? $", every {Exactly(TimeSpan.FromSeconds(every))}" : "";
            output.WriteLine(Readable.Printable($"reminder {reminder.Name}{due}{date}{period}"));
        }
    }

    private static string Exactly(TimeSpan time)
    {
        (int Count, string Unit)[] parts =
            [(time.Days, "d"), (time.Hours, "h"), (time.Minutes, "min"), (time.Seconds, "s"), (time.Milliseconds, "ms")];
        return string.Join(' ', parts.Where(part => part.Count > 0).Select(part => $"{part.Count} {part.Unit}"));
    }

    private static void WriteTrouble(TextWriter output, KindsAnswer answer)
    {
        if (answer.SilentGroups is { } silent)
            Terminal.WriteLine(
                output, Readable.Printable($"Not counted, because no replica responds: {string.Join(", ", silent)}"), Tone.Bad);
        foreach (var sentence in answer.Misread ?? []) Terminal.WriteLine(output, Readable.Printable(sentence), Tone.Bad);
        if (answer.Kinds.All(kind => kind.FailedMessages is null)) return;
        output.WriteLine();
        Terminal.WriteTable(
            output,
            FailedHeadings,
            from kind in answer.Kinds
            let failed = kind.FailedMessages
            where failed is not null
            select new TableRow(
                Tone.Warning, kind.Kind, failed.Retrying, failed.Waiting, failed.Parked, failed.Behind, failed.Refused));
    }

    private static void WriteWorkflows(TextWriter output, KindAnswer[] kinds)
    {
        if (kinds.Length == 0) return;
        output.WriteLine();
        Terminal.WriteTable(output, ["WORKFLOWS", "#PAUSED"], kinds.Select(kind => new TableRow(
            kind.PausedWorkflows > 0 ? Tone.Warning : Tone.Plain, kind.Kind, kind.PausedWorkflows)));
        output.WriteLine("raft workflows lists them");
    }

    private static TableRow Row(string kind, string type, CallsAnswer calls) => new(
        calls.Failed + calls.Unanswered > 0 ? Tone.Warning : Tone.Plain,
        kind,
        type,
        calls.Done,
        calls.Refused,
        calls.Failed,
        calls.Unanswered,
        Latency(calls.MedianMs),
        Latency(calls.Percentile99Ms));

    private static string Latency(double? milliseconds) =>
        milliseconds is { } known ? Readable.Duration(TimeSpan.FromMilliseconds(known)) : "";

    private static string Ago(double seconds) => Readable.Duration(TimeSpan.FromSeconds(Math.Max(0, seconds)));
}
