using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>Keeps the processes in the catalogue, and the members of the system group, as the surveys find them.</summary>
internal sealed class ProcessRoll(PlannerContext context)
{
    private readonly Lasting<string> _silence = new();

    /// <summary>Returns for how long a process had been silent at the last survey.</summary>
    public TimeSpan SilenceOf(string node) => _silence[node];

    /// <summary>Records what has changed. Akka.Cluster tells a new planner for how long a process has been silent.</summary>
    /// <returns>Whether something had.</returns>
    public async Task<bool> RecordAsync(Survey survey)
    {
        var silent = survey.Nodes.Where(node => !survey.Reports.ContainsKey(node));
        _silence.Look(silent, context.Process.Now, node => context.Process.MissedSince(new NodeId(node)));
        PlacementCommand[] commands = survey.Table is { } table && table.Cluster == survey.System.ClusterId.Value
            ? [.. NewsOf(survey, table).OfType<PlacementCommand>()]

            // A member with an earlier version could not apply the command.
            : survey.Table is not null || survey.Members.All(survey.Reports.ContainsKey)
                ? [new PlacementCommand { Begin = survey.System.ClusterId.Value }]
                : [];
        await Task.WhenAll(commands.Select(command => context.SendAsync(command))).ConfigureAwait(false);
        return commands.Length > 0;
    }

    /// <summary>Makes the next change of the system group, whose voters move like those of other groups.</summary>
    /// <returns>Whether it needed one.</returns>
    public async Task<bool> ChangeMembersAsync(Survey survey, Func<string, string, bool> isLost)
    {
        if (NextChange(survey, isLost) is not { } change) return false;
        await context.Inquiries.ChangeAsync(survey.System, MoveStep.Ask(change, survey.System).Change!).ConfigureAwait(false);
        return true;
    }

    private MembersChange? NextChange(Survey survey, Func<string, string, bool> isLost)
    {
        var learners = survey.System.Learners;
        if (learners.FirstOrDefault(l => l.WillVote && SilenceOf(l.NodeId.Value) >= context.Patience) is { } stuck)
            return MembersChange.Remove(stuck.NodeId);
        if (survey.System.IsChangingMembers) return null;
        return ReplicaPlanner.Plan(survey.ToLayoutOfSystem(isLost)).FirstOrDefault() switch
        {
            { From: { } from, To: { } to } => MembersChange.Replace(new NodeId(from), new NodeId(to)),
            { To: { } to } => MembersChange.Promote(new NodeId(to)),
            { From: { } from } => MembersChange.Remove(new NodeId(from)),
            _ => learners.FirstOrDefault(l => IsGone(survey, l.NodeId.Value)) is { } gone
                ? MembersChange.Remove(gone.NodeId) : null,
        };
    }

    private IEnumerable<PlacementCommand?> NewsOf(Survey survey, PlacementTable table) =>
    [
        PlacementRules.SwitchDrainCheck(table, survey.Nodes.Select(node => survey.Reports.GetValueOrDefault(node)?.ChecksDrains)),
        .. survey.Nodes.Select(node => NewsOf(survey, table.Find(node), node)),
    ];

    private PlacementCommand? NewsOf(Survey survey, ProcessEntry? known, string node)
    {
        if (!survey.Members.Contains(node) && IsGone(survey, node)) return new PlacementCommand { Forget = node };
        var next = survey.Reports.GetValueOrDefault(node)?.Facts is { } facts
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
    private bool IsGone(Survey survey, string node) =>
        !survey.Reports.ContainsKey(node) && survey.Table?.Find(node) is { } known
        && (known.IsDead || (known.IsLeaving && SilenceOf(node) >= context.Patience))
        && survey.Entries.All(entry => entry.Placement?.Includes(node) != true);
}
