using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>All kinds of actors, and those with the most commands.</summary>
/// <param name="Kinds">The kinds, ordered by their names.</param>
/// <param name="Busiest">The actors with the most commands in the last minute, the busiest first; at most 10.</param>
/// <param name="Processes">The nodes whose processes have reported their calls.</param>
public sealed record ActorsOverview(
    IReadOnlyList<KindOverview> Kinds, IReadOnlyList<BusyActor> Busiest, IReadOnlyList<string> Processes)
{
    /// <summary>
    /// The stored states, messages and events that the build of the answering process would misread, and therefore leaves alone.
    /// Each is a sentence with the type, the member and the remedy.
    /// </summary>
    public IReadOnlyList<string> Misread { get; init; } = [];

    /// <summary>
    /// The groups that lack features of this release, such as indexes, because a member runs an earlier one or has not answered.
    /// </summary>
    public IReadOnlyList<string> AwaitingUpgrade { get; init; } = [];

    /// <summary>The groups that did not answer. Their actors and failed messages are not counted.</summary>
    public IReadOnlyList<string> SilentGroups { get; init; } = [];
}

/// <summary>A kind of actors.</summary>
/// <param name="Name">The name of the actors' class, or its <see cref="StoredNameAttribute"/>.</param>
/// <param name="Actors">The number of actors.</param>
/// <param name="Bytes">The size of their states in bytes.</param>
/// <param name="CommandsPerMinute">The commands of the last minute, whichever process sent them.</param>
/// <param name="Commands">The commands that callers have sent. Those of actors and reminders do not count.</param>
/// <param name="Queries">The queries that callers have sent.</param>
public sealed record KindOverview(
    string Name, long Actors, long Bytes, long CommandsPerMinute, CallStatistics Commands, CallStatistics Queries)
{
    /// <summary>The messages and reminders that these actors have accepted and could not handle yet.</summary>
    public FailedMessageCounts FailedMessages { get; init; } = new(0, 0, 0, 0);

    /// <summary>Whether this build has it as a class of workflows, which <see cref="ActorInspector.Workflows"/> lists.</summary>
    public bool IsWorkflow { get; init; }

    /// <summary>The number of its workflows that are paused.</summary>
    public long PausedWorkflows { get; init; }

    /// <summary>The indexes, ordered by their names.</summary>
    public IReadOnlyList<IndexOverview> Indexes { get; init; } = [];

    /// <summary>The projections that follow these actors.</summary>
    public IReadOnlyList<ProjectionOverview> Projections { get; init; } = [];

    internal static KindOverview Of(string name, KindInGroup[] groups, KindCalls[] calls, InboxCounts[] inboxes) => new(
        name,
        groups.Sum(kind => kind.Actors),
        groups.Sum(kind => kind.Bytes),
        groups.Sum(kind => kind.CommandsPerMinute),
        CallStatistics.Of([.. calls.Select(kind => kind.Commands)]),
        CallStatistics.Of([.. calls.Select(kind => kind.Queries)]))
    {
        FailedMessages = FailedMessageCounts.Of(inboxes),
        PausedWorkflows = groups.Sum(kind => kind.Paused),
    };
}

/// <summary>Calls since the start of the processes that made them.</summary>
/// <param name="Done">The calls with a result.</param>
/// <param name="Refused">The calls that the actor or its group refused.</param>
/// <param name="Failed">The calls whose handler failed.</param>
/// <param name="Unanswered">The calls without an answer in time.</param>
/// <param name="Median">
/// The median latency of the newest 1,000 calls of each process, rounded to two digits; null without calls.
/// </param>
/// <param name="Percentile99">The 99th percentile of these latencies.</param>
public sealed record CallStatistics(
    long Done, long Refused, long Failed, long Unanswered, TimeSpan? Median, TimeSpan? Percentile99)
{
    internal static CallStatistics Of(Calls[] processes)
    {
        var latencies = processes.SelectMany(calls => calls.Latencies.Zip(calls.Frequencies)).OrderBy(one => one.First).ToArray();
        return new CallStatistics(
            processes.Sum(calls => calls.Done),
            processes.Sum(calls => calls.Refused),
            processes.Sum(calls => calls.Failed),
            processes.Sum(calls => calls.Unanswered),
            At(latencies, 0.5),
            At(latencies, 0.99));
    }

    /// <summary>Returns the smallest latency that this part of the calls does not exceed.</summary>
    private static TimeSpan? At((long Latency, int Frequency)[] sorted, double part)
    {
        var left = Math.Ceiling(part * sorted.Sum(one => one.Frequency));
        foreach (var (latency, frequency) in sorted)
        {
            left -= frequency;
            if (left <= 0) return TimeSpan.FromMicroseconds(latency);
        }

        return null;
    }
}

/// <summary>An actor with many commands.</summary>
/// <param name="Kind">The actor's kind.</param>
/// <param name="Name">The actor's name.</param>
/// <param name="Group">The Raft group that hosts the actor.</param>
/// <param name="CommandsPerMinute">
/// The commands of the last minute. If the group handled more than it remembers, this is extrapolated.
/// </param>
public sealed record BusyActor(string Kind, string Name, string Group, long CommandsPerMinute)
{
    internal static BusyActor Of(BusyInGroup actor, string group)
    {
        var (kind, name) = ActorKey.Parse(actor.Key);
        return new BusyActor(kind, name, group, actor.CommandsPerMinute);
    }
}
