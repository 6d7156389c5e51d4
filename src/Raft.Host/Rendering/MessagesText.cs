using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft messages</c>. A table has no room for errors and contents.</summary>
internal static class MessagesText
{
    private const int MaxContent = 300;

    /// <summary>Writes a paragraph for each message, or that there are none.</summary>
    public static void Write(TextWriter output, FailedMessagesAnswer page)
    {
        if (page is { Messages: [], SilentGroups: null }) Terminal.WriteLine(output, "There are no such messages.", Tone.Good);
        foreach (var (index, message) in page.Messages.Index())
        {
            if (index > 0) output.WriteLine();
            Write(output, message);
        }
    }

    /// <summary>Writes how many messages were resent or discarded.</summary>
    public static void WriteDone(TextWriter output, string what, int count) => Terminal.WriteLine(
        output, $"{what} {Readable.Count(count, "message")}.", count > 0 ? Tone.Good : Tone.Plain);

    private static void Write(TextWriter output, FailedMessageAnswer message)
    {
        void Line(string label, string text) => output.WriteLine($"  {label,-9}{Readable.Printable(text)}");
        var from = message.Reminder is { } reminder ? $"reminder {reminder}" : message.Sender ?? "a caller";
        Terminal.WriteLine(
            output,
            Readable.Printable($"{message.Kind} {message.Name}: {message.Message} from {from}"),
            message.Status is "parked" or "refused" ? Tone.Warning : Tone.Plain);
        Line("id", $"{message.Id}");
        Line("status", StatusOf(message));
        Line("error", message.Error);
        Line("content", Shortened(message.Content ?? Convert.ToHexStringLower(message.ContentBytes ?? [])));
        foreach (var step in message.Steps ?? []) Line("awaited", step);
    }

    private static string StatusOf(FailedMessageAnswer message) =>
        $"{message.Status}; failing since {message.FailedSince:u}"
        + message.Attempts switch { 0 => "", 1 => ", 1 attempt", var attempts => $", {attempts} attempts" }
        + (message.NextAttempt is { } next ? $", next at {next:u}" : "")
        + (message.Behind > 0 ? $", {Readable.Number(message.Behind)} behind it" : "");

    private static string Shortened(string content) => content.Length <= MaxContent
        ? content
        : $"{content[..(char.IsHighSurrogate(content[MaxContent - 1]) ? MaxContent - 1 : MaxContent)]}… (--json has all of it)";
}
