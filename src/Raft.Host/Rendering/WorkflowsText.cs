using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft workflows</c>.</summary>
internal static class WorkflowsText
{
    private const int MaxReason = 160;

    private static readonly string[] Headings = ["KIND", "ID", "STATUS", "STARTED", "ENDED", "REASON"];

    /// <summary>Writes a page of workflows, or that there are none.</summary>
    public static void Write(TextWriter output, WorkflowsAnswer page)
    {
        if (page.Workflows.Count == 0) output.WriteLine("There are no such workflows.");
        else
            Terminal.WriteTable(output, Headings, page.Workflows.Select(one => new TableRow(
                ToneOf(one), one.Kind, one.Id, one.Status, $"{one.StartedAt:u}", $"{one.EndedAt:u}", Shortened(one.Reason))));
    }

    /// <summary>Writes the status of one workflow.</summary>
    public static void Write(TextWriter output, WorkflowAnswer workflow) => Terminal.WriteLine(
        output,
        Readable.Printable($"{workflow.Kind} {workflow.Id} is {workflow.Status}. {workflow.Reason}".TrimEnd()),
        ToneOf(workflow));

    /// <summary>Writes how many workflows were resumed.</summary>
    public static void Write(TextWriter output, ResumedWorkflowsAnswer done) => Terminal.WriteLine(
        output, $"Resumed {Readable.Count(done.Count, "workflow")}.", done.Count > 0 ? Tone.Good : Tone.Plain);

    /// <summary>Writes a workflow with its timeline.</summary>
    public static void Write(TextWriter output, WorkflowTimelineAnswer found)
    {
        void Line(string label, string? text)
        {
            if (text is not null) output.WriteLine($"  {label,-11}{Readable.Printable(text)}");
        }

        Write(output, found.Workflow);
        Line("started", $"{found.Workflow.StartedAt:u}");
        Line("continued", found.ContinuedAt is { } continued ? $"{continued:u}, without its earlier steps" : null);
        Line("ended", found.Workflow.EndedAt is { } ended ? $"{ended:u}" : null);
        Line("version", Readable.Number(found.Version));
        Line("parent", found.Parent);
        Line("input", found.Input);
        Line("result", found.Result);
        foreach (var signal in found.UnreadSignals) Line("unread", $"{signal.Name} {signal.Text}, since {signal.At:u}");
        output.WriteLine();
        var events = found.Events.ToLookup(happened => happened.AfterStep);
        foreach (var happened in events[0]) Write(output, happened);
        foreach (var step in found.Steps)
        {
            Write(output, step);
            foreach (var happened in events[step.Number]) Write(output, happened);
        }

        if (found is { Cancelled: true, Workflow.Status: WorkflowAnswer.Paused })
            Terminal.WriteLine(output, "It is cancelled, and goes on only after resume, or after cancel --force.", Tone.Warning);
    }

    private static void Write(TextWriter output, WorkflowStepAnswer step)
    {
        void Detail(string text) => output.WriteLine($"{"",30}{Readable.Printable(text)}");
        var what = step.Type switch
        {
            "function" => $"step {step.Name} {step.Arguments}".TrimEnd(),
            "call" => $"call {step.Actor} {step.Name} {step.Arguments}".TrimEnd(),
            "signal" => $"receive {step.Name}",
            _ => $"{step.Type} {step.Actor}".TrimEnd(),
        };
        var when = step switch
        {
            { EndedAt: { } ended } => $" after {Readable.Duration(ended - step.BeganAt)}",
            { Due: { } due, Status: "retrying" } => $" at {due:u}",
            { Due: { } due } => $" until {due:u}",
            _ => "",
        };
        var attempts = step.Attempts > 1 || step.Failures.Count > 0 ? $", {Readable.Count(step.Attempts, "attempt")}" : "";
        Terminal.WriteLine(
            output,
            Readable.Printable(
                $"{step.BeganAt:u} {step.Number,5}  {(step.Undo ? "undo: " : "")}{what}: {step.Status}{when}{attempts}"),
            step.Status is "failed" or "retrying" ? Tone.Warning : Tone.Plain);
        foreach (var (error, count, lastAt) in step.Failures)
            Detail($"{(count == 1 ? "failed" : $"failed {count} times, last")} at {lastAt:u}: {error}");
        if ((step.Refusal ?? step.Result) is { } outcome) Detail(outcome);
    }

    private static void Write(TextWriter output, WorkflowEventAnswer happened)
    {
        var text = $"{happened.Type} {happened.Name}".TrimEnd() + (happened.Text is null ? "" : $": {happened.Text}");
        Terminal.WriteLine(output, Readable.Printable($"{happened.At:u}        {text}"), Tone.Faint);
    }

    private static Tone ToneOf(WorkflowAnswer workflow) => workflow.Status == WorkflowAnswer.Paused ? Tone.Warning : Tone.Plain;

    private static string? Shortened(string? reason) => reason is not { Length: > MaxReason }
        ? reason
        : $"{reason[..(char.IsHighSurrogate(reason[MaxReason - 1]) ? MaxReason - 1 : MaxReason)]}…";
}
