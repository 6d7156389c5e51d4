using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>Carries out moves, a <see cref="MoveStep"/> at a time, and keeps the catalogue true to the groups' members.</summary>
internal sealed class ReplicaMover(PlannerContext context, NodeRegistry registry)
{
    private readonly Debounce<(long Version, int? Percent)> _stall = new();
    private IReadOnlyList<ReplicaMove> _preempted = [];

    /// <summary>Makes the next step in each group that has a move, or other members than the catalogue says.</summary>
    /// <returns>Whether one of them has a leader.</returns>
    public async Task<bool> ContinueAsync(ClusterStatus cluster, Layout layout)
    {
        _preempted = ReplicaPlanner.Preempted(layout, cluster.Moves, context.Settings.MaxMoves);
        var moving = cluster.Entries.Where(entry => entry.Placement?.Move is not null);
        _stall.Look(moving.Select(entry => ProgressOf(cluster, entry)), context.Process.Now);
        CatalogEntry[] due =
        [
            .. cluster.Entries
                .Where(entry => cluster.LeaderOf(entry) is null ? entry.Placement is null : !cluster.IsSettled(entry))
                .OrderBy(entry => cluster.LeaderOf(entry) is null).Take(PlannerContext.MaxGroupsAtOnce),
        ];
        return (await Task.WhenAll(due.Select(entry => StepAsync(cluster, entry))).ConfigureAwait(false)).Contains(true);
    }

    /// <summary>Records the next moves of the plan, upon which their receivers start their nodes.</summary>
    /// <returns>Whether there were some.</returns>
    public async Task<bool> BeginAsync(ClusterStatus cluster, Layout layout)
    {
        var moves = ReplicaPlanner.Next(layout, cluster.Moves, context.Settings.MaxMoves);
        foreach (var move in moves)
        {
            var entry = cluster.Entries.First(entry => entry.Name == move.Group);
            if (!await RecordAsync(entry, entry.Placement! with { Move = move }).ConfigureAwait(false)) break;
            context.Log.Info(
                "Group {Group} {Change}, because {Reason}.",
                move.Group,
                move.From is null ? $"gets a replica on {move.To}"
                : move.To is null ? $"gives up its replica on {move.From}"
                : $"moves a replica from {move.From} to {move.To}",
                move.Reason);
        }

        return moves.Count > 0;
    }

    private async Task<bool> StepAsync(ClusterStatus cluster, CatalogEntry entry)
    {
        var nodes =
            cluster.LeaderOf(entry) is { } reported ? [new NodeId(reported.Node)] : context.Process.Known.Select(m => m.Id);
        if (await context.Inquiries.ConfirmLeaderAsync(entry.Id, nodes).ConfigureAwait(false) is not { } leader) return false;
        var step = MoveStep.Next(entry.Placement, leader, context.Process.ReplicasOf(entry), GivesUp(cluster, entry));
        if (step.Change is { } change) await context.Inquiries.ChangeAsync(leader, change).ConfigureAwait(false);
        if (step.Record is { } placement && await RecordAsync(entry, placement).ConfigureAwait(false))
            context.Log.Info("Group {Group} has its replicas on {Voters}.", entry.Name, string.Join(", ", placement.Voters));
        return true;
    }

    private bool GivesUp(ClusterStatus cluster, CatalogEntry entry)
    {
        if (entry.Placement?.Move is not { } move) return false;
        var stalled = _stall[ProgressOf(cluster, entry)];
        if (stalled >= context.Settings.RebuildAfter || _preempted.Contains(move)) return true;
        if (move.To is not { } to) return false;

        // The move itself may have filled the receiver. If it were cancelled while it advances, it would begin again and again.
        var isStuck = cluster.Reports.GetValueOrDefault(to)?.Facts.WhyFull is not null && stalled >= context.Inquiries.Timeout;
        var isGone = registry.SilenceOf(to) >= 2 * context.Inquiries.Timeout;
        return isStuck || isGone || cluster.Table?.Find(to)?.Stays() != true;
    }

    private static (long, int?) ProgressOf(ClusterStatus cluster, CatalogEntry entry) =>
        (entry.Placement!.Version, cluster.LeaderOf(entry)?.Replica.Leads!.CaughtUpPercent);

    private async Task<bool> RecordAsync(CatalogEntry entry, GroupPlacement placement) =>
        (await context.SendAsync(new PlacementCommand { Place = new Placing(entry.Created, placement) }).ConfigureAwait(false))
            .Refused is null;
}
