using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Answers;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The documentation of <see cref="FailedMessageRoutes"/>.</summary>
internal static class FailedMessageDocument
{
    private const string Tag = "Failed messages";
    private const string Id = "5f0c1d6e-8a3b-4c7d-9e21-6b4a0f3d2c18";
    private const string Position = "GgtBY2NvdW50L2FhYSILQWNjb3VudC9ib2I";
    private const string Resending = "A message gets all attempts of its policy again. The response does not wait for them.";

    private const string Discarding = "A message ends without being handled: its sender gets its `ifRefused`, and the messages "
        + "behind it go on. This can't be undone.";

    public static RouteDocument List => new("listMessages", Tag, "List the messages and reminders that actors could not handle")
    {
        Description = "Covers all Raft groups of these actors. Messages that only wait behind a failed one are counted there.",
        Parameters = [Status(isRequired: false), .. Page, KeyValueDocument.Consistency, ReplicatedActorDocument.Partial],
        Answer = "A page of messages, ordered by their receivers. Large messages make it shorter than `limit`.",
        Example = new FailedMessagesAnswer(
            [
                new FailedMessageAnswer(
                    new Guid(Id), "Account", "ann", "Deposit", "parked", "HttpRequestException: The ledger is down.",
                    "{\"Amount\":5}", ContentBytes: null, "Account/bob", Reminder: null, Attempts: 20,
                    new DateTimeOffset(2030, 1, 1, 12, 0, 0, TimeSpan.Zero), NextAttempt: null, Behind: 2),
            ],
            Next: null),
        Problems = new Dictionary<int, string>
        {
            [400] = "A parameter is invalid.",
            [404] = "There are no actors of this kind.",
            [503] = "A group did not respond in time. Try again after `Retry-After` seconds.",
        },
        ProblemExamples = Examples,
    };

    public static RouteDocument Resend => One("resendMessage", "Try a failed message again now", Resending);

    public static RouteDocument Discard => One("discardMessage", "Give up a failed message", Discarding);

    public static RouteDocument ResendAll => All("resendMessages", "Try failed messages again, a page at a time", Resending);

    public static RouteDocument DiscardAll => All("discardMessages", "Give up failed messages, a page at a time", Discarding);

    private static OpenApiParameter[] Page =>
    [
        ApiDocument.Query("kind", "Only messages for actors of this kind.", ApiDocument.Text(), "Account"),
        ApiDocument.Query("name", "With `kind`: only messages for this actor.", ApiDocument.Text(), "ann"),
        ApiDocument.Query("limit", "Maximum number of messages.", InspectionDocument.Limit(ActorInspector.MaxPage)),
        ApiDocument.Query("after", "The `next` of the previous page. Omit it for the first page.", ApiDocument.Text(), Position),
    ];

    private static Dictionary<int, ProblemExample> Examples => new()
    {
        [400] = new("Invalid name", "A name needs a kind, as in ?kind=Account&name=ann."),
        [404] = ReplicatedActorDocument.NoSuchKind,
    };

    private static RouteDocument One(string id, string summary, string description) => new(id, Tag, summary)
    {
        Description = description,
        Parameters =
        [
            ApiDocument.Path("id", "The message, as `listMessages` names it.", Id),
            ApiDocument.Required("kind", "The receiver's kind.", ApiDocument.Text(), "Account"),
            ApiDocument.Required("name", "The receiver's name.", ApiDocument.Text(), "ann"),
        ],
        JsonBody = ApiDocument.EmptyObject(),
        Answer = "The group has committed the request.",
        Example = new ResolvedMessagesAnswer(Count: 1, Next: null),
        Problems = new Dictionary<int, string>
        {
            [400] = "A parameter is invalid, or the group refused the request. Nothing was changed.",
            [404] = "There is no such kind, or the actor has no such failed message. Nothing was changed.",
            [415] = ApiDocument.NotJson,
            [429] = "The group is overloaded. Nothing was changed.",
            [503] = "The group has no leader. Nothing was changed; try again after `Retry-After` seconds.",
            [504] = "No response arrived in time. List the messages to find out what has happened.",
        },
        ProblemExamples = Examples,
    };

    private static RouteDocument All(string id, string summary, string description) => new(id, Tag, summary)
    {
        Description = description,
        Parameters = [Status(isRequired: true), .. Page],
        JsonBody = ApiDocument.EmptyObject(),
        Answer = "The number of messages. Repeat the request with `next` as `after` until that is null.",
        Example = new ResolvedMessagesAnswer(Count: 100, Position),
        Problems = new Dictionary<int, string>
        {
            [400] = "A parameter is invalid, unknown or empty, or the body is not `{}`. Nothing was changed.",
            [404] = "There are no actors of this kind. Nothing was changed.",
            [415] = ApiDocument.NotJson,
            [504] = "A group did not respond, or refused. Some messages may be done; list them to see which are left.",
        },
        ProblemExamples = Examples,
    };

    private static OpenApiParameter Status(bool isRequired)
    {
        const string Description = "Only messages with this status.";
        var schema = ApiDocument.Text();
        schema.Enum = [.. FailedMessageAnswer.Statuses.Keys.Select(name => JsonValue.Create(name))];
        return isRequired
            ? ApiDocument.Required("status", Description, schema, "parked")
            : ApiDocument.Query("status", Description, schema, "parked");
    }
}
