using System.Text.Json;
using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Answers;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The documentation of <see cref="ReplicatedActorRoutes"/>.</summary>
internal static class ReplicatedActorDocument
{
    private const string Tag = "Replicated actors";
    private const string Down = "A node did not respond in time. Try again after `Retry-After` seconds.";

    public static RouteDocument Kinds => new("getKinds", Tag, "Get the kinds of actors and the busiest actors")
    {
        Description = "Covers all Raft groups of these actors, as this process sees them. Other processes report their calls if "
            + "they respond within a second.",
        Answer = "Every kind, including those without actors.",
        Example = new KindsAnswer(
            [
                new KindAnswer(
                    "Account", Actors: 3, Bytes: 412, CommandsPerMinute: 25,
                    new CallsAnswer(Done: 120, Refused: 2, Failed: 0, Unanswered: 0, MedianMs: 2.4, Percentile99Ms: 9.1),
                    new CallsAnswer(Done: 64, Refused: 0, Failed: 0, Unanswered: 0, MedianMs: 0.6, Percentile99Ms: 2.2)),
            ],
            [new BusyActorAnswer("Account", "ann", "bank-2", CommandsPerMinute: 18)],
            ["n1", "n2", "n3"]),
        Problems = new Dictionary<int, string> { [503] = Down },
    };

    public static RouteDocument Running => new("getRunning", Tag, "Get the oldest running commands, and what holds them up")
    {
        Description = "The leaders of all groups of these actors report them, if they respond within a second.",
        Answer = "The commands, one for each actor.",
        Example = new RunningAnswer(
            [
                new RunningCommandAnswer(
                    "Account", "ann", "bank-2", "Transfer", AgeSeconds: 0.4, Slow: false, "call", "a call of",
                    [new("Account", "bob")], Behind: 2),
            ],
            Count: 1,
            Warnings: [],
            SilentGroups: []),
        Problems = new Dictionary<int, string> { [503] = Down },
    };

    public static RouteDocument Methods => new("getMethods", Tag, "Get the rate, failures and duration of each method")
    {
        Description = "Covers the last five minutes, in the processes that respond within a second.",
        Answer = "The methods that have run, the worst first.",
        Example = new MethodsAnswer(
            [
                new MethodAnswer(
                    "Account", "Transfer", PerMinute: 24.2, Done: 118, Refused: 2, Failed: 1, MedianMs: 2.3, Percentile99Ms: 9.2,
                    "IOException: The ledger is closed.", "ann"),
            ],
            ["n1", "n2", "n3"],
            SilentGroups: []),
        Problems = new Dictionary<int, string> { [503] = Down },
    };

    public static OpenApiParameter Partial => ApiDocument.Flag(
        "partial", "Whether to leave out groups that don't respond, and name them in `silentGroups`, instead of answering 503.");

    public static RouteDocument List => new("listActors", Tag, "List actors of a kind, a page at a time")
    {
        Parameters =
        [
            Kind,
            ApiDocument.Query("prefix", "List only actors whose names start with this text.", ApiDocument.Text(), "an"),
            ApiDocument.Query("limit", "Maximum number of actors.", InspectionDocument.Limit(ActorInspector.MaxPage)),
            ApiDocument.Query(
                "after", "The `next` of the previous page. Omit it for the first page.", ApiDocument.Text(), "aaron"),
            Partial,
        ],
        Answer = "A page of actors, ordered by their UTF-16 code units.",
        Example = new ActorPageAnswer([new ListedActorAnswer("ann", "bank-2", Bytes: 171)], Next: null),
        Problems = new Dictionary<int, string> { [400] = "A parameter is invalid.", [404] = NoKind, [503] = Down },
        ProblemExamples = new Dictionary<int, ProblemExample> { [404] = NoSuchKind },
    };

    public static RouteDocument Find => new("getActor", Tag, "Get an actor with its state, and its running and last commands")
    {
        Description = "The commands are in the memory of the node that responds: those that it has applied since its start, "
            + "except when its group has handled many others since.",
        Parameters =
        [
            Kind,
            ApiDocument.Required("name", "The actor's name.", ApiDocument.Text(), "ann"),
            KeyValueDocument.Consistency,
        ],
        Answer = "The actor. One that was deleted recently has no state, but still has its commands.",
        Example = new ReplicatedActorAnswer(
            "Account",
            "ann",
            "bank-2",
            Index: 42,
            Version: 1,
            Exists: true,
            Bytes: 14,
            JsonElement.Parse("{\"balance\":70}"),
            StateBytes: null,
            [new ReminderAnswer("bob", DueInSeconds: 3.2)],
            [new HandledCommandAnswer(Index: 42, AgeSeconds: 12.5, "Transfer", "caller", "done")],
            CommandsSince: 3),
        Headers = ReadHeaders.Document,
        Problems = new Dictionary<int, string>
        {
            [400] = "A parameter is invalid.",
            [404] = $"There is no such actor. {NoKind}",
            [503] = Down,
        },
        ProblemExamples = new Dictionary<int, ProblemExample> { [404] = NoSuchKind },
    };

    private const string NoKind = "There are no actors of this kind.";

    public static ProblemExample NoSuchKind =>
        new("No such kind", "There are no actors of the kind account. There are Account, Register.");

    private static OpenApiParameter Kind => ApiDocument.Path(
        "kind", "The name of the actors' class, or its `[StoredName]`.", "Account");
}
