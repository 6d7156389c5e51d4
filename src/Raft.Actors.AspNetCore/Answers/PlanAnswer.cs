using System.ComponentModel;
using Raft.Actors.Hosting;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>What the planner would do next.</summary>
internal sealed record PlanAnswer(
    [property: Description("The moves after those under way, in their order.")] IReadOnlyList<MoveAnswer> Moves,
    [property: Description("A sentence for each process to drain that these moves would not empty.")]
    IReadOnlyList<string> Problems)
{
    private const int MaxNamedGroups = 5;

    /// <param name="plan">The moves after those under way.</param>
    /// <param name="status">The placement that the plan starts from.</param>
    /// <param name="drained">The processes that the plan does without, besides those that are draining.</param>
    public static PlanAnswer Of(IReadOnlyList<PlacementMove> plan, PlacementStatus status, IReadOnlyCollection<NodeId> drained)
    {
        var leaving = status.Moves.Concat(plan).ToLookup(move => move.From, move => move.Group);
        var problems =
            from process in status.Processes
            where process.State == ProcessState.Draining || drained.Contains(process.Node)
            let kept = GroupsOf(process, status).Except(leaving[process.Node]).ToArray()
            where kept.Length > 0
            select $"{process.Node} would keep its vote in {NamesOf(kept)}: no other process can take it, or the group is "
                + "moving or has no leader.";
        return new([.. plan.Select(MoveAnswer.Of)], [.. problems]);
    }

    private static IEnumerable<string> GroupsOf(ProcessStatus process, PlacementStatus status) =>
    [
        .. process.IsSystemVoter ? [RaftGroups.SystemGroup] : Array.Empty<string>(),
        .. status.Groups.Where(group => group.Voters.Contains(process.Node)).Select(group => group.Name),
    ];

    private static string NamesOf(string[] groups) => string.Join(", ", groups.Take(MaxNamedGroups))
        + (groups.Length > MaxNamedGroups ? $" and {groups.Length - MaxNamedGroups} more" : "");
}
