using Microsoft.CodeAnalysis;

namespace Raft.Analyzers;

/// <summary>What a workflow must not do, because a replay of its history would differ.</summary>
internal static class WorkflowRules
{
    public const string EscapeId = "RAFT031";

    private const string EscapeTitle = "A workflow waits for something that its history lacks";

    private const string DroppedTitle = "A workflow drops a task";

    private const string CancellationTitle = "A workflow's catch or finally meets its cancellation";

    public static readonly DiagnosticDescriptor Differs =
        New("RAFT030", "A workflow uses a value that differs in a replay", "{0} differs when {1} is replayed; {2}");

    public static readonly DiagnosticDescriptor Outside =
        New(EscapeId, EscapeTitle, "{0} would run again in each replay of {1}; move it into a Step");

    public static readonly DiagnosticDescriptor Client = Escape(
        "{0} goes through an injected client, so each replay of {1} would send it again; use the workflow's Get or GetWorkflow, "
        + "or move it into a Step");

    public static readonly DiagnosticDescriptor Timer =
        Escape("{0} is not in the history of {1}, and ends with its process; await the workflow's Delay or DelayUntil");

    public static readonly DiagnosticDescriptor Threads = Escape(
        "{0} leaves the thread on which {1} is replayed; begin several steps or calls and await Task.WhenAll, or move it into a "
        + "Step");

    public static readonly DiagnosticDescriptor Context = Escape("{0} leaves the thread on which {1} is replayed; remove it");

    public static readonly DiagnosticDescriptor Blocking = Escape("{0} blocks {1}, so the task would never end; await it");

    public static readonly DiagnosticDescriptor Race = Escape(
        "{0} leaves a loser in {1}, which may swallow a signal or still take effect; use the timeout of Receive or of Step, or "
        + "Task.WhenAll");

    public static readonly DiagnosticDescriptor Hidden = New(
        "RAFT032",
        DroppedTitle,
        "This catch gets only the first refusal of Task.WhenAll, so {0} would miss the others; catch it within each branch");

    public static readonly DiagnosticDescriptor Dropped = New(
        "RAFT032",
        DroppedTitle,
        "{0} is not awaited, so {1} would miss its refusal or end before it; await it, or keep its task for Task.WhenAll");

    public static readonly DiagnosticDescriptor InStep = New(
        "RAFT033",
        "The function of a step uses its workflow",
        "{0} can't be used within a step of {1}, since a replay skips the function; {2}");

    public static readonly DiagnosticDescriptor Lost = New(
        "RAFT034",
        "The function of a step changes a variable of its workflow",
        "A replay of {1} skips this step's function, and would lose the change of {0}; return the value from the step, and "
        + "store it after the await");

    public static readonly DiagnosticDescriptor Captured = New(
        "RAFT035",
        "A step or an undo action captures a variable that changes",
        "{1} runs later, when {0} may have been assigned again; copy {0} into a new variable first, and use that");

    public static readonly DiagnosticDescriptor Misplaced =
        New("RAFT036", "A workflow is started or awaited where that can't work", "{0}");

    public static readonly DiagnosticDescriptor Cleanup = New(
        "RAFT037",
        CancellationTitle,
        "A cancellation of {1} would skip what this {0} awaits; call Undo after the step, and catch only ActorRefusedException");

    public static readonly DiagnosticDescriptor UndoByHand = New(
        "RAFT037",
        CancellationTitle,
        "A cancellation of {0} would skip what this catch awaits before it rethrows; call Undo after the step instead");

    public static readonly DiagnosticDescriptor Swallowed = New(
        "RAFT037",
        CancellationTitle,
        "This catch would swallow the cancellation of {0}, and a failed step is never thrown; catch only ActorRefusedException");

    public static readonly DiagnosticDescriptor Repeated = New(
        "RAFT038",
        "A workflow repeats a step without an item",
        "{0} may run this step several times, and a replay could mix them up; pass what tells them apart after the name, as in "
        + "Step(\"pay\", payee.Id, …)");

    public static readonly DiagnosticDescriptor LateUndo = New(
        "RAFT039",
        "A workflow calls Undo after parallel steps",
        "If one of the parallel steps before it is refused, {0} never gets to this Undo, and the others stay done; give each an "
        + "async function of its own that awaits the step and calls Undo");

    public static readonly DiagnosticDescriptor Polled = Escape(
        "{0} may miss a signal that the task takes later, so {1} would lose it; await the task, or use the timeout of Receive");

    private static DiagnosticDescriptor Escape(string message) => New(EscapeId, EscapeTitle, message);

    private static DiagnosticDescriptor New(string id, string title, string message) => new(
        id,
        title,
        message,
        "Workflows",
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        helpLinkUri: Rules.Docs,
        customTags: WellKnownDiagnosticTags.CompilationEnd);
}
