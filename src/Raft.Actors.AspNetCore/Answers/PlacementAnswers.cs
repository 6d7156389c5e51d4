using System.ComponentModel;
using Raft.Actors.Placement;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>Which process of a service holds and leads which groups.</summary>
internal sealed record PlacementAnswer(
    [property: Description("The leader of the system group; null if there is none. Then nothing moves, but all groups serve.")]
    string? Planner,
    [property: Description("The processes, ordered by name.")] IReadOnlyList<PlacedProcessAnswer> Processes,
    [property: Description("The placed groups, in the order of their creation.")] IReadOnlyList<PlacedGroupAnswer> Groups,
    [property: Description("The moves that are under way.")] IReadOnlyList<MoveAnswer> Moves)
{
    public static PlacementAnswer Of(PlacementStatus status) => new(
        status.Planner?.Value,
        [.. status.Processes.Select(PlacedProcessAnswer.Of)],
        [.. status.Groups.Select(PlacedGroupAnswer.Of)],
        [.. status.Moves.Select(MoveAnswer.Of)]);
}

/// <summary>A process of a service with placement.</summary>
internal sealed record PlacedProcessAnswer(
    string NodeId,
    [property: Description(
        "`up`; `silent`, which keeps its replicas for now; `dead`, whose replicas are rebuilt; `draining`; or `drained`.")]
    string State,
    [property: Description("Its zone; empty for none.")] string Zone,
    string Machine,
    [property: Description("Whether it votes in the system group.")] bool SystemVoter,
    [property: Description("The number of groups in which it votes, without the system group.")] int Replicas,
    [property: Description("The number of those that it leads.")] int Leaderships,
    [property: Description("The size of their states.")] long StateBytes,
    [property: Description("The entries per second that its replicas commit.")] double WritesPerSecond,
    [property: Description("The memory that it uses; 0 if it does not answer.")] long MemoryBytes,
    [property: Description("The number of processors that it keeps busy, such as 0.25.")] double BusyProcessors,
    [property: Description("Why it gets no more replicas; null if it has room.")] string? WhyFull)
{
    public const string Up = "up";
    public const string Silent = "silent";
    public const string Dead = "dead";
    public const string Draining = "draining";
    public const string Drained = "drained";

    public static PlacedProcessAnswer Of(ProcessStatus process) => new(
        process.Node.Value,
        process.State.ToString().ToLowerInvariant(),
        process.Zone,
        process.Machine,
        process.IsSystemVoter,
        process.Replicas,
        process.Leaderships,
        process.StateBytes,
        Math.Round(process.WritesPerSecond, 1),
        process.MemoryBytes,
        Math.Round(process.BusyProcessors, 2),
        process.WhyFull);
}

/// <summary>A placed group.</summary>
internal sealed record PlacedGroupAnswer(
    string Name,
    [property: Description("The leader; null if no process reports one.")] string? LeaderId,
    [property: Description("The processes with a replica; empty until the planner has found them.")] IReadOnlyList<string> Voters,
    [property: Description("How many replicas it should have.")] int Replicas,
    [property: Description("The size of the leader's state.")] long StateBytes,
    [property: Description("The entries per second that it commits.")] double WritesPerSecond,
    [property: Description("A sentence for each replica that does not serve.")] IReadOnlyList<string> Problems)
{
    public static PlacedGroupAnswer Of(PlacedGroupStatus group) => new(
        group.Name,
        group.Leader?.Value,
        [.. group.Voters.Select(voter => voter.Value)],
        group.Replicas,
        group.StateBytes,
        Math.Round(group.WritesPerSecond, 1),
        group.Problems);
}

/// <summary>One change of a group's voters.</summary>
internal sealed record MoveAnswer(
    string Group,
    [property: Description("The process that loses its replica; null if the group gains one.")] string? From,
    [property: Description("The process that gets a replica; null if the group loses one.")] string? To,
    string Reason,
    [property: Description("How much of the group the receiver has; null before it has begun, and when it has its vote.")]
    int? CaughtUpPercent = null)
{
    public static MoveAnswer Of(PlacementMove move) =>
        new(move.Group, move.From?.Value, move.To?.Value, move.Reason, move.CaughtUpPercent);
}
