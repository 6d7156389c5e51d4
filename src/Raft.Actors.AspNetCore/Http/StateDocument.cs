using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The documentation of <see cref="StateRoutes"/>.</summary>
internal static class StateDocument
{
    public const string Tag = "States of actors";

    private const string NoKind = "The build of this process has no such kind.";
    private const string Line = """{"kind":"Order","name":"o-17","version":1,"state":{"Customer":"ann","Total":120}}""";

    public static RouteDocument Search => Read("searchActors", "Find actors by an index", "A page, of about 4 MiB at most.") with
    {
        Description = "Write numbers as in JSON, dates as in ISO 8601, and enums by their names. An empty value is the empty "
            + "text. In a tuple, the bounds apply to the member after those of `is` and `isNull`. A date without a time is "
            + "that whole day in UTC.",
        Parameters =
        [
            .. Conditions,
            ApiDocument.Flag("descending", "Whether the highest value comes first."),
            Text("after", "The `next` of the previous page. Omit it for the first page.", ""),
            Limit,
        ],
        Example = new SearchAnswer(
            [new MatchedActorAnswer("o-17", JsonElement.Parse(Line).GetProperty("state"), StateBytes: null)], Next: null),
    };

    public static RouteDocument Count => Read("countActors", "Count the actors that a search finds", "Their number.") with
    {
        Parameters = Conditions,
        Example = new CountAnswer(30),
    };

    public static RouteDocument Check => Read("checkIndexes", "Compare indexes with states", "The differences, if any.") with
    {
        Description = "The leaders compute the indexed values again. Without a limit, this reads every actor of the kind.",
        Parameters = [Kind, ApiDocument.Query("limit", "Maximum number of actors to compare.", ApiDocument.Integer(), 1000)],
        Example = new IndexCheckAnswer(Actors: 30, Complete: true, Problems: []),
    };

    public static RouteDocument Export => Read("exportStates", "Export states", "A page. The last one may be empty.") with
    {
        Description = "This is no backup: the states are not of one moment, and reminders, events and messages are left out.",
        Parameters = [Kind, Prefix, Text("after", "The `next` of the previous page, or any name.", "o-16"), Limit],
        Example = new ExportAnswer([Line], Next: null),
    };

    public static RouteDocument Import => new("importStates", Tag, "Import states")
    {
        Description = "Checks all lines, and then stores each state without running a handler. It is not one transaction.",
        Parameters =
        [
            Kind,
            ApiDocument.Flag("replace", "Whether actors that exist get the imported state, instead of being skipped."),
            ApiDocument.Flag("dryRun", "Whether to only check the lines."),
            ApiDocument.Query("firstLine", "The number of the first line in errors.", ApiDocument.Integer(standard: 1)),
        ],
        Body = "JSON lines in UTF-8, each with `name` and `state`, and optionally `kind` and `version`.",
        BodyType = LinesBody.MediaType,
        BodyExample = Line,
        Answer = "All lines are valid, and unless this is a dry run, each is stored or skipped.",
        Example = new ImportAnswer(Actors: 1, Stored: 1, Skipped: 0),
        Problems = new Dictionary<int, string>
        {
            [400] = "A parameter or a line is invalid. Nothing was changed.",
            [404] = NoKind,
            [409] = "A group refused a state. Others may be stored.",
            [413] = $"The body exceeds {ApiLimits.MaxImportBytes} bytes or {ApiLimits.MaxImportLines} lines.",
            [415] = $"The content type is not `{LinesBody.MediaType}`, `application/jsonl` or `application/json`.",
            [504] = "A group did not respond. Some states may be stored; the import can be repeated.",
        },
        ProblemExamples = new Dictionary<int, ProblemExample>
        {
            [400] = new("Invalid body", "Line 3 can't be imported. Its state is null. Nothing was changed."),
            [404] = ReplicatedActorDocument.NoSuchKind,
            [409] = new("Not imported", "Some of these actors may have their states; the import can be repeated."),
        },
    };

    private static OpenApiParameter Kind => ApiDocument.Path("kind", "The actors' class, or its `[StoredName]`.", "Order");

    private static OpenApiParameter Prefix => Text("prefix", "Only actors whose names start with this text.", "o-");

    private static OpenApiParameter Limit =>
        ApiDocument.Query("limit", "Maximum number of actors.", InspectionDocument.Limit(ActorInspector.MaxPage));

    private static OpenApiParameter[] Conditions =>
    [
        Kind,
        Text("index", "The indexed member. Without it, all actors are found in the order of their names.", "Customer"),
        ApiDocument.Query(
            "is",
            "The value to find. Repeat it for the first members of a tuple.",
            new OpenApiSchema { Type = JsonSchemaType.Array, Items = ApiDocument.Text() },
            new JsonArray("ann")),
        ApiDocument.Query(
            "isNull",
            "`isNull=true` takes the place of an `is` whose value is null.",
            new OpenApiSchema { Type = JsonSchemaType.Boolean },
            true),
        ApiDocument.Query(
            "in",
            "One of several values to find, for the member after those of `is`. Repeat it for each.",
            new OpenApiSchema { Type = JsonSchemaType.Array, Items = ApiDocument.Text() },
            new JsonArray("ann", "bob")),
        Text("above", "A lower bound that is left out.", "a"),
        Text("atLeast", "A lower bound that is included.", "a"),
        Text("below", "An upper bound that is left out.", "m"),
        Text("atMost", "An upper bound that is included.", "m"),
        Text("startsWith", "The start of an indexed text.", "an"),
        ApiDocument.Query(
            "member",
            "The member of a tuple for which a condition is meant; repeat it for each, in their order. The search is refused if "
            + "the index would apply one to another member.",
            new OpenApiSchema { Type = JsonSchemaType.Array, Items = ApiDocument.Text() },
            new JsonArray("Customer")),
        Prefix,
    ];

    private static OpenApiParameter Text(string name, string description, string example) =>
        ApiDocument.Query(name, description, ApiDocument.Text(), example);

    private static RouteDocument Read(string id, string summary, string answer) => new(id, Tag, summary)
    {
        Answer = answer,
        Problems = new Dictionary<int, string>
        {
            [400] = "A parameter is unknown or invalid.",
            [404] = NoKind,
            [409] = "The state of an actor can't be read or indexed.",
            [503] = "A group did not respond, or an index is being built. Try again after `Retry-After` seconds.",
        },
        ProblemExamples = new Dictionary<int, ProblemExample>
        {
            [404] = ReplicatedActorDocument.NoSuchKind,
            [409] = new("Unreadable state", "Order/o-17 can't be read."),
        },
    };
}
