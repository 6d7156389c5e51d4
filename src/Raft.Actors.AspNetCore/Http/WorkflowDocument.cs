using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Answers;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The documentation of <see cref="WorkflowRoutes"/>.</summary>
internal static class WorkflowDocument
{
    public const string Resuming = "A step that has failed runs again, with the same key and all of its attempts.";

    public const string Cancelling = "The workflow begins no further step, waits for those under way, cancels its children, and "
        + "runs its undo actions. If its last step is under way, it may be done nevertheless. A paused workflow stays paused.";

    public const string Forcing = "What has failed counts as not done, although it may have taken effect: it is neither repeated "
        + "nor undone, and an undo action that has failed is skipped. The other undo actions run. This can't be taken back.";

    public const string Terminating = "The workflow ends at once, and nothing is undone. Steps under way may still take effect, "
        + "its children go on, and its parent gets a refusal. This can't be taken back.";

    private const string Tag = "Workflows";
    private const string Position = "NjQwMjg5NTIwMDAwMDAwMDAwL0NoZWNrb3V0L28tMTc";
    private const string Error = "HttpRequestException: The provider is down.";
    private const string NoKind = "This build has no workflows of this kind.";
    private const string NoAnswer = "A group did not respond in time. Try again after `Retry-After` seconds.";

    private static readonly DateTimeOffset Noon = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly WorkflowAnswer Paused = new(
        "Checkout", "o-17", WorkflowAnswer.Paused, $"Step 1, the step 'charge', has had its last attempt. {Error}", Noon, null);

    public static RouteDocument List => new("listWorkflows", Tag, "List workflows, the newest first")
    {
        Description = "Reads an index on the leader of every group of these actors.",
        Parameters = [Status, .. Page],
        Answer = "A page of workflows, ordered by their start.",
        Example = new WorkflowsAnswer([Paused], Next: null),
        Problems = new Dictionary<int, string>
        {
            [400] = "A parameter is invalid.",
            [404] = NoKind,
            [409] = "This build can't read the stored workflows.",
            [503] = NoAnswer,
        },
        ProblemExamples = Examples,
    };

    public static RouteDocument Timeline => new("getWorkflow", Tag, "Get a workflow with its steps")
    {
        Description = "Has the present run: `ContinueWith` drops the steps before it. Values are cut off after 500 characters.",
        Parameters = [.. Names, KeyValueDocument.Consistency],
        Answer = "The workflow.",
        Example = new WorkflowTimelineAnswer(
            Paused, "{\"Total\":120}", Result: null, Parent: null, Version: 1, ContinuedAt: null, Cancelled: false,
            [
                new WorkflowStepAnswer(
                    1, "function", "charge", Actor: null, Arguments: null, Undo: false, "failed", Noon, Due: null, EndedAt: null,
                    Attempts: 20, [new FailedAttemptsAnswer(Error, Count: 20, Noon.AddHours(1))], Result: null, Refusal: null),
            ],
            [new WorkflowEventAnswer("paused", Noon.AddHours(1), AfterStep: 1, Name: null, Paused.Reason)],
            UnreadSignals: []),
        Problems = new Dictionary<int, string>
        {
            [400] = "A parameter is invalid.",
            [404] = "There is no such kind, or the workflow was not started or has expired.",
            [409] = "This build can't read the stored workflow.",
            [503] = NoAnswer,
        },
        ProblemExamples = Examples,
    };

    public static RouteDocument Resume => Order(
        "resumeWorkflow", "Let a paused workflow go on", Resuming, new(Paused with { Status = "running", Reason = null }, null));

    public static RouteDocument Cancel => Order(
        "cancelWorkflow", "Have a workflow undo its work", Cancelling, new(Paused, WorkflowOrderAnswer.StaysPaused));

    public static RouteDocument ForceCancel => Order(
        "forceCancelWorkflow",
        "Have a paused workflow undo its work, past what has failed",
        Forcing,
        new(Paused with { Status = "undoing", Reason = "The workflow was cancelled." }, null));

    public static RouteDocument Terminate => Order(
        "terminateWorkflow",
        "End a workflow without undoing it",
        Terminating,
        new(
            Paused with
            {
                Status = "terminated",
                Reason = "An operator has terminated it, and nothing was undone.",
                EndedAt = Noon.AddDays(1),
            },
            null));

    public static RouteDocument ResumeAll => new("resumeWorkflows", Tag, "Let the paused workflows go on, a page at a time")
    {
        Description = Resuming,
        Parameters = Page,
        JsonBody = ApiDocument.EmptyObject(),
        Answer = "The numbers of workflows. Repeat the request with `next` as `after` until that is null.",
        Example = new ResumedWorkflowsAnswer(Count: 98, StillPaused: 2, Position),
        Problems = new Dictionary<int, string>
        {
            [400] = "A parameter is invalid, unknown or empty, or the body is not `{}`. Nothing was changed.",
            [404] = $"{NoKind} Nothing was changed.",
            [409] = "This build can't read the stored workflows.",
            [415] = ApiDocument.NotJson,
            [504] = "A group did not respond, or refused. Some workflows may be resumed; list them to see which are left.",
        },
        ProblemExamples = Examples,
    };

    private static OpenApiParameter[] Names =>
    [
        ApiDocument.Path("kind", "The stored name of the workflow's class.", "Checkout"),
        ApiDocument.Required("id", "The workflow's id.", ApiDocument.Text(), "o-17"),
    ];

    private static OpenApiParameter[] Page =>
    [
        ApiDocument.Query("kind", "Only workflows whose class has this stored name.", ApiDocument.Text(), "Checkout"),
        ApiDocument.Query("limit", "Maximum number of workflows.", InspectionDocument.Limit(ActorInspector.MaxPage)),
        ApiDocument.Query("after", "The `next` of the previous page. Omit it for the first page.", ApiDocument.Text(), Position),
    ];

    private static OpenApiParameter Status
    {
        get
        {
            var schema = ApiDocument.Text();
            schema.Enum = [.. WorkflowAnswer.Statuses.Keys.Select(name => JsonValue.Create(name))];
            return ApiDocument.Query("status", "Only workflows with this status.", schema, WorkflowAnswer.Paused);
        }
    }

    private static Dictionary<int, ProblemExample> Examples => new()
    {
        [404] = new("No such kind", "This build has no workflows of the kind checkout. It has Checkout."),
        [409] = new("Failed", "Checkout/o-17 can't be read."),
    };

    private static RouteDocument Order(string id, string summary, string description, WorkflowOrderAnswer example) =>
        new(id, Tag, summary)
        {
            Description = description,
            Parameters = Names,
            JsonBody = ApiDocument.EmptyObject(),
            Answer = "The status after the order was committed. The response waits for no step.",
            Example = example,
            Problems = new Dictionary<int, string>
            {
                [400] = "A parameter is invalid, or the group refused the request. Nothing was changed.",
                [404] = $"{NoKind} Nothing was changed.",
                [409] = "The workflow does not exist, its status does not allow this, or it can't be run. Nothing was changed.",
                [415] = ApiDocument.NotJson,
                [429] = "The group is overloaded. Nothing was changed.",
                [503] = "The group has no leader. Nothing was changed; try again after `Retry-After` seconds.",
                [504] = "No response arrived in time. Get the workflow to find out what has happened.",
            },
            ProblemExamples = new Dictionary<int, ProblemExample>(Examples)
            {
                [409] = new("Refused", "Checkout 'o-17' is done, so it can't be cancelled."),
            },
        };
}
