using Raft.Actors.Catalog;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>
/// Plans and starts the recovery of groups that have lost their majority, in any process. It keeps no state, and the survivors'
/// processes do the work, so it can be repeated after any step (docs/design/group-recovery.md).
/// </summary>
/// <param name="context">The process's part of placement.</param>
/// <param name="lost">The processes that the operator has given up.</param>
internal sealed class GroupRecovery(PlannerContext context, IReadOnlyCollection<NodeId> lost)
{
    /// <summary>A survivor replays its journal and writes a snapshot, so it gets this many times the usual timeout.</summary>
    private const int TimeoutsToWait = 60;

    /// <summary>Above which the recovered groups begin.</summary>
    public HistoryFloor Floor { get; init; }

    /// <summary>Finds the groups without a majority, the system group first. It changes nothing.</summary>
    /// <returns>How they continue, and the names of those that have no replica left.</returns>
    /// <exception cref="GroupRefusedException">A recovery would not be safe.</exception>
    /// <exception cref="NoAnswerException">This process has not joined the system group, or not read its catalogue.</exception>
    public async Task<(IReadOnlyList<RecoveryChoice> Choices, IReadOnlyList<string> WithoutReplica)> PlanAsync()
    {
        var cluster = await context.GetClusterStatusAsync().ConfigureAwait(false);

        // A process that has just started, or emptied its journal, would find no group to recover.
        if (cluster.Table is null)
            throw new NoAnswerException($"{context.Settings.NodeId} has not read the catalogue of groups yet. Try again.");
        foreach (var report in cluster.Reports.Values)
        {
            if (lost.Contains(new NodeId(report.Node)))
                throw new GroupRefusedException($"{report.Node} is named as lost, but it answers. If its data is gone, stop it.");
            if (!report.NotesRecoveries)
                throw new GroupRefusedException($"{report.Node} runs an earlier release. Upgrade all remaining processes first.");
        }

        var (choices, withoutReplica) = (new List<RecoveryChoice>(), new List<string>());
        IEnumerable<CatalogEntry?> doubtful =
            cluster.Entries.Where(e => !cluster.IsSettled(e) || !e.Placement!.Voters.All(cluster.Reports.ContainsKey));
        foreach (var entry in doubtful.Prepend(null))
        {
            var choice = await ChooseAsync(cluster, entry).ConfigureAwait(false);
            if (choice is { HasMajority: false }) choices.Add(choice);
            if (choice is null && entry is not { IsFormed: false })
                withoutReplica.Add(entry?.Name ?? context.Settings.Group.Value);
        }

        return (choices, withoutReplica);
    }

    /// <summary>Recovers those groups of a plan that still lack a majority, and waits until they have leaders.</summary>
    /// <exception cref="GroupRefusedException">The plan is outdated, or no longer safe.</exception>
    /// <exception cref="NoAnswerException">A group has no leader yet.</exception>
    /// <exception cref="Clients.RaftClientException">The system group did not confirm a command.</exception>
    public async Task RunAsync(IReadOnlyList<RecoveryChoice> approved, CancellationToken cancellationToken)
    {
        var (current, _) = await PlanAsync().ConfigureAwait(false);
        RecoveryChoice[] due = [.. current.IntersectBy(approved.Select(choice => choice.Name), choice => choice.Name)];
        if (due.ExceptBy(approved.Select(KeyOf), KeyOf).FirstOrDefault() is { } changed) throw Outdated(changed);
        foreach (var choice in due)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await (choice.Entry is { } entry ? RecordAsync(entry, choice) : RecoverSystemAsync(choice, cancellationToken))
                .ConfigureAwait(false);
        }

        // The planner need not wait for raft.rebuild-after. It takes this back if the process answers again.
        foreach (var known in lost.Select(node => context.Follower.Reader.Table?.Find(node.Value)).OfType<ProcessEntry>())
            await context.SendAsync(new PlacementCommand { Process = known with { IsDead = true } }, cancellationToken)
                .ConfigureAwait(false);
        foreach (var choice in due) await WaitAsync(choice, cancellationToken).ConfigureAwait(false);
    }

    private static (string, NodeId, ClusterId) KeyOf(RecoveryChoice choice) =>
        (choice.Name, choice.Survivor.NodeId, choice.Cluster);

    private static GroupRefusedException Outdated(RecoveryChoice choice) =>
        new($"Group {choice.Name} has changed since the plan was made. Plan the recovery again.");

    private async Task<RecoveryChoice?> ChooseAsync(ClusterStatus cluster, CatalogEntry? entry)
    {
        var group = entry?.Id ?? context.Settings.Group;
        var hosts = cluster.Reports.Values.Where(report => entry is null || report.Replicas.Any(r => r.Group == group.Value));
        var replicas = await context.Inquiries.AskAllAsync(group, hosts.Select(r => new NodeId(r.Node))).ConfigureAwait(false);
        var choice = RecoveryChoice.Of(entry, entry is null ? cluster.System.ClusterId : entry.Placement?.ClusterId(), replicas);
        if (choice?.HasMajority ?? entry is { IsFormed: false }) return choice;

        // A replica that says nothing may have the newest log, or complete a majority.
        var expected = entry is null ? cluster.Members : entry.Placement?.Voters ?? cluster.Members.Except(cluster.Reports.Keys);
        var silent = expected.Select(node => new NodeId(node)).Union(choice?.Survivor.Members.Select(m => m.NodeId) ?? [])
            .Except(lost).Except(replicas.Select(replica => replica.NodeId)).ToArray();
        if (silent.Length > 0)
            throw new GroupRefusedException(
                $"Group {entry?.Name ?? group.Value} gets no answer from its replica on {string.Join(", ", silent)}. Wait until "
                + "that runs, or stop the process and name it as lost.");

        if (choice is { IsPremature: true, Newer: { } newer })
            throw new GroupRefusedException(
                $"{newer.NodeId} has the newest log of group {choice.Name}, and is getting the state that it has lost "
                + "from another replica. Try again when it has. If it can't, stop it and name it as lost, which gives up "
                + "its newer entries.");

        // The lost processes may only be cut off from this one.
        if (replicas.FirstOrDefault(r => r.LeaderId is { } id && lost.Contains(id)) is { } follower)
            throw new GroupRefusedException(
                $"{follower.LeaderId} is named as lost, but {follower.NodeId} still follows it. Stop it, and try again.");
        var leaders = replicas.Where(r => r.Role == RaftRole.Leader).Select(r => r.NodeId);
        return await context.Inquiries.ConfirmLeaderAsync(group, leaders).ConfigureAwait(false) is { } leader
            ? throw new GroupRefusedException($"{leader.NodeId} still leads group {entry?.Name ?? group.Value} with a majority.")
            : choice;
    }

    /// <summary>
    /// No catalogue can record this recovery, so all remaining processes note it first. If the survivor is then lost before they
    /// have joined it, the next recovery supersedes this one instead of getting the same generation.
    /// </summary>
    private async Task RecoverSystemAsync(RecoveryChoice choice, CancellationToken cancellationToken)
    {
        var cluster = await context.GetClusterStatusAsync().ConfigureAwait(false);
        var (news, group) = (new ClusterRecovers(choice.Cluster, []), context.Settings.Group);
        foreach (var node in cluster.Reports.Values.Select(report => new NodeId(report.Node)))
        {
            var answer = await context.Process.AskNodeAsync(group, node, news, context.Inquiries.Timeout).ConfigureAwait(false);
            if (answer is null) throw new NoAnswerException($"{node} does not answer. Repeat the recovery.");
            if (answer is NodeStatus { Successor: { } noted } && noted != choice.Cluster) throw Outdated(choice);
        }

        await WaitAsync(choice, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The placement's version decides between two operators, and between an operator and the planner.</summary>
    private async Task RecordAsync(CatalogEntry entry, RecoveryChoice choice)
    {
        var placement = new GroupPlacement([choice.Survivor.NodeId.Value], entry.Placement?.Version ?? 0)
        {
            Cluster = choice.Cluster.Value,
            Floor = Floor == default ? null : Floor,
        };
        if (entry.Placement?.Cluster == placement.Cluster && placement.Floor is null) return;
        var result = await context.SendAsync(new PlacementCommand { Place = new Placing(entry.Created, placement) })
            .ConfigureAwait(false);
        var recorded = result.Entry?.Placement;
        if (recorded?.Cluster != placement.Cluster || (placement.Floor is not null && recorded.Floor != Floor))
            throw Outdated(choice);
    }

    /// <summary>Waits for a leader. That of the system group must have reached this process.</summary>
    private async Task WaitAsync(RecoveryChoice choice, CancellationToken cancellationToken)
    {
        var (survivor, timeout) = (choice.Survivor, context.Inquiries.Timeout);
        var asked = choice.Entry is null ? context.Settings.NodeId : survivor.NodeId;
        for (var end = context.Process.Now + (TimeoutsToWait * timeout); ; cancellationToken.ThrowIfCancellationRequested())
        {
            if (choice.Entry is null)
                context.Process.RequestRecovery(survivor.NodeId, new(choice.Cluster, Floor.Index, Floor.Term));
            var answer = await context.Process.AskNodeAsync(survivor.GroupId, asked, GetStatus.Instance, timeout)
                .ConfigureAwait(false);
            if ((answer is NodeStatus { LeaderId: not null } status && status.ClusterId == choice.Cluster) || HasMoved(choice))
                return;
            if (context.Process.Now >= end || answer is NodeDown { IsHalted: true })
                throw new NoAnswerException(
                    $"The recovery of group {choice.Name} has begun, but it has no leader yet. See the log of {survivor.NodeId}, "
                    + "and repeat the recovery.");
            await context.Process.PauseAsync(context.Settings.HeartbeatInterval).ConfigureAwait(false);
        }
    }

    /// <summary>Only a group with a leader gets other voters. The survivor may have been drained since.</summary>
    private bool HasMoved(RecoveryChoice choice) =>
        context.Follower.Reader.Entries.FirstOrDefault(entry => entry.Created == choice.Entry?.Created)?.Placement is { } now
        && now.ClusterId() == choice.Cluster && !now.Includes(choice.Survivor.NodeId.Value);
}
