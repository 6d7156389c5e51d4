using System.ComponentModel;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>The kinds of replicated actors, and the busiest actors.</summary>
internal sealed record KindsAnswer(
    IReadOnlyList<KindAnswer> Kinds,
    [property: Description("The actors with the most commands in the last minute, the busiest first.")]
    IReadOnlyList<BusyActorAnswer> Busiest,
    [property: Description("The nodes whose processes have reported their calls.")] IReadOnlyList<string> Processes)
{
    [Description("A sentence for each stored type that the build would misread, and so leaves alone; absent if there are none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Misread { get; init; }

    [Description("The groups that did not respond, whose actors are not counted; absent if there are none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? SilentGroups { get; init; }

    public static KindsAnswer Of(ActorsOverview overview) =>
        new([.. overview.Kinds.Select(KindAnswer.Of)], [.. overview.Busiest.Select(BusyActorAnswer.Of)], overview.Processes)
        {
            Misread = overview.Misread.Count == 0 ? null : overview.Misread,
            SilentGroups = overview.SilentGroups.Count == 0 ? null : overview.SilentGroups,
        };
}

/// <summary>A kind of replicated actors.</summary>
internal sealed record KindAnswer(
    string Kind,
    [property: Description("The number of actors.")] long Actors,
    [property: Description("The size of their states in bytes.")] long Bytes,
    [property: Description("Commands in the last minute, from all processes.")] long CommandsPerMinute,
    [property: Description("Commands of callers since the start of `processes`.")] CallsAnswer Commands,
    [property: Description("Queries of callers since the start of `processes`.")] CallsAnswer Queries)
{
    [Description("The messages that these actors could not handle yet; absent if there are none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FailedMessageCountsAnswer? FailedMessages { get; init; }

    [Description("For a class of workflows: the number of paused ones; otherwise absent.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? PausedWorkflows { get; init; }

    [Description("The indexes; absent if there are none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<IndexAnswer>? Indexes { get; init; }

    [Description("The projections; absent if there are none.")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ProjectionAnswer>? Projections { get; init; }

    public static KindAnswer Of(KindOverview kind) => new(
        kind.Name, kind.Actors, kind.Bytes, kind.CommandsPerMinute, CallsAnswer.Of(kind.Commands), CallsAnswer.Of(kind.Queries))
    {
        FailedMessages = FailedMessageCountsAnswer.Of(kind.FailedMessages),
        PausedWorkflows = kind.IsWorkflow || kind.PausedWorkflows > 0 ? kind.PausedWorkflows : null,
        Indexes = kind.Indexes is [] ? null : [.. kind.Indexes.Select(index => IndexAnswer.Of(index, kind))],
        Projections = kind.Projections is [] ? null : [.. kind.Projections.Select(ProjectionAnswer.Of)],
    };
}

/// <summary>Calls by their outcome, and the latencies of the newest ones.</summary>
internal sealed record CallsAnswer(
    long Done,
    [property: Description("Calls that the actor or its group refused.")] long Refused,
    [property: Description("Calls whose handler threw another exception.")] long Failed,
    [property: Description("Calls without an answer in time.")] long Unanswered,
    [property: Description("Median latency; null without calls.")] double? MedianMs,
    [property: Description("99th percentile of the latency.")] double? Percentile99Ms)
{
    public static CallsAnswer Of(CallStatistics calls) => new(
        calls.Done, calls.Refused, calls.Failed, calls.Unanswered, Milliseconds(calls.Median), Milliseconds(calls.Percentile99));

    private static double? Milliseconds(TimeSpan? time) => time is { } known ? Math.Round(known.TotalMilliseconds, 3) : null;
}

/// <summary>An actor with many commands.</summary>
internal sealed record BusyActorAnswer(
    string Kind,
    string Name,
    [property: Description("The Raft group that hosts the actor.")] string Group,
    long CommandsPerMinute)
{
    public static BusyActorAnswer Of(BusyActor actor) => new(actor.Kind, actor.Name, actor.Group, actor.CommandsPerMinute);
}
