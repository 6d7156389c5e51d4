using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>Keeps the processes in the catalogue, and the members of the system group, as the reports find them.</summary>
internal sealed class NodeRegistry(PlannerContext context)
{
    private readonly Debounce<string> _silence = new();

    /// <summary>Returns for how long a process had been silent at the last cluster status.</summary>
    public TimeSpan SilenceOf(string node) => _silence[node];

    /// <summary>Records what has changed. Akka.Cluster tells a new planner for how long a process has been silent.</summary>
    /// <returns>Whether something had.</returns>
    public async Task<bool> RecordAsync(ClusterStatus cluster)
    {
        var silent = cluster.Nodes.Where(node => !cluster.Reports.ContainsKey(node));
        _silence.Look(silent, context.Process.Now, node => context.Process.MissedSince(new NodeId(node)));
        PlacementCommand[] commands = cluster.Table is { } table && IsValid(table, cluster.System.ClusterId)
            ? [.. NewsOf(cluster, table).OfType<PlacementCommand>()]

            // A member with an earlier version could not apply the command.
            : cluster.Table is not null || cluster.Members.All(cluster.Reports.ContainsKey)
                ? [new PlacementCommand { Begin = cluster.System.ClusterId.Value }]
                : [];
        await Task.WhenAll(commands.Select(command => context.SendAsync(command))).ConfigureAwait(false);
        return commands.Length > 0;
    }

    /// <summary>Makes the next change of the system group, whose voters move like those of other groups.</summary>
    /// <returns>Whether it needed one.</returns>
    public async Task<bool> ChangeMembersAsync(ClusterStatus cluster, Func<string, string, bool> isLost)
    {
        if (NextChange(cluster, isLost) is not { } change) return false;
        await context.Inquiries.ChangeAsync(cluster.System, MoveStep.Ask(change, cluster.System).Change!).ConfigureAwait(false);
        return true;
    }

    /// <summary>An online recovery of the system group leaves all replicas where they are.</summary>
    private static bool IsValid(PlacementTable table, ClusterId system) =>
        table.Cluster == system.Value || system.Supersedes(new ClusterId(table.Cluster));

    private MembersChange? NextChange(ClusterStatus cluster, Func<string, string, bool> isLost)
    {
        var learners = cluster.System.Learners;
        if (learners.FirstOrDefault(l => l.WillVote && SilenceOf(l.NodeId.Value) >= context.SilenceTimeout) is { } stuck)
            return MembersChange.Remove(stuck.NodeId);
        if (cluster.System.IsChangingMembers) return null;
        return ReplicaPlanner.Plan(cluster.ToLayoutOfSystem(isLost)).FirstOrDefault() switch
        {
            { From: { } from, To: { } to } => MembersChange.Replace(new NodeId(from), new NodeId(to)),
            { To: { } to } => MembersChange.Promote(new NodeId(to)),
            { From: { } from } => MembersChange.Remove(new NodeId(from)),
            _ => learners.FirstOrDefault(l => IsGone(cluster, l.NodeId.Value)) is { } gone
                ? MembersChange.Remove(gone.NodeId) : null,
        };
    }

    private IEnumerable<PlacementCommand?> NewsOf(ClusterStatus cluster, PlacementTable table) =>
    [
        PlacementRules.TurnOnDrainCheck(
            table, cluster.Nodes.Select(node => cluster.Reports.GetValueOrDefault(node)?.ChecksDrains)),
        .. cluster.Nodes.Select(node => NewsOf(cluster, table.Find(node), node)),
    ];

    private PlacementCommand? NewsOf(ClusterStatus cluster, ProcessEntry? known, string node)
    {
        if (!cluster.Members.Contains(node) && IsGone(cluster, node)) return new PlacementCommand { Forget = node };
        var next = cluster.Reports.GetValueOrDefault(node)?.Facts is { } facts
            ? new ProcessEntry(node, facts.Zone, facts.Machine)
            {
                IsLeaving = facts.IsLeaving,
                IsDrained = known?.IsDrained == true,
            }
            : SilenceOf(node) >= context.Settings.RebuildAfter ? (known ?? new ProcessEntry(node, "", "")) with { IsDead = true }
            : known;
        if (next == known) return null;
        if (next!.IsDead) context.Log.Warning("{Node} does not answer, so its replicas are rebuilt on other processes.", node);
        return new PlacementCommand { Process = next };
    }

    /// <summary>Whether a process has no replicas, and is not expected back. If it returns, it joins like a new one.</summary>
    private bool IsGone(ClusterStatus cluster, string node) =>
        !cluster.Reports.ContainsKey(node) && cluster.Table?.Find(node) is { } known
        && (known.IsDead || (known.IsLeaving && SilenceOf(node) >= context.SilenceTimeout))
        && cluster.Entries.All(entry => entry.Placement?.Includes(node) != true);
}
