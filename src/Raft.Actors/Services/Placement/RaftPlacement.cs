using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>Shows where a service's replicas are, drains processes and recovers groups, in any process. Thread-safe.</summary>
/// <example>
/// <code>
/// var placement = groups.Placement!;
/// var moves = await placement.PlanAsync(drained: [node]);
/// await placement.DrainAsync(node);
/// await placement.WaitUntilDrainedAsync(node);
/// </code>
/// </example>
public sealed class RaftPlacement
{
    private readonly PlannerContext _context;

    internal RaftPlacement(PlannerContext context) => _context = context;

    /// <summary>Asks all processes what they hold. It waits about a second for one that is silent, and changes nothing.</summary>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="NoAnswerException">This process does not belong to the system group yet.</exception>
    public async Task<PlacementStatus> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        var cluster = await _context.GetClusterStatusAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        return new PlacementStatus(
            cluster.System.LeaderId,
            [.. cluster.Nodes.Select(node => Describe(cluster, node))],
            [.. cluster.Entries.Select(entry => Describe(cluster, entry))],
            [
                .. from entry in cluster.Entries
                   where entry.Placement?.Move is not null
                   select Describe(entry.Placement!.Move!) with
                   {
                       CaughtUpPercent = cluster.LeaderOf(entry)?.Replica.Leads!.CaughtUpPercent,
                   },
            ]);
    }

    /// <summary>
    /// Returns the moves that the planner would make after those under way, in their order, and changes nothing. It leaves out
    /// further moves of groups that are moving or have no leader.
    /// </summary>
    /// <param name="drained">Processes to plan without, as if they were drained; null for none.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="MembersRefusedException">There is no such process.</exception>
    /// <exception cref="NoAnswerException">This process does not belong to the system group yet.</exception>
    public async Task<IReadOnlyList<PlacementMove>> PlanAsync(
        IReadOnlyCollection<NodeId>? drained = null, CancellationToken cancellationToken = default)
    {
        var cluster = await _context.GetClusterStatusAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        foreach (var node in drained ?? []) Require(node);
        IEnumerable<ReplicaMove> PlanOf(Layout layout) => ReplicaPlanner.Plan(layout with
        {
            Processes =
                [.. layout.Processes.Select(p => drained?.Contains(new(p.Node)) == true ? p with { IsDraining = true } : p)],
        });
        return [.. PlanOf(cluster.ToLayoutOfSystem()).Concat(PlanOf(cluster.ToLayout())).Select(Describe)];
    }

    /// <summary>
    /// Makes the planner move all replicas off a process, and give it none until <see cref="UndrainAsync"/>. The process still
    /// serves calls. For one that is gone for good, this rebuilds its replicas without waiting for <c>raft.rebuild-after</c>.
    /// </summary>
    /// <param name="node">The process.</param>
    /// <param name="cancellationToken">Stops waiting. The process may still be drained.</param>
    /// <exception cref="MembersRefusedException">There is no such process, or too few would be left.</exception>
    /// <exception cref="RaftClientException">The system group did not confirm the command. Repeat the call.</exception>
    public Task DrainAsync(NodeId node, CancellationToken cancellationToken = default) =>
        SendAsync(node, isDrained: true, cancellationToken);

    /// <summary>Lets a process that was drained take its share again.</summary>
    /// <param name="node">The process.</param>
    /// <param name="cancellationToken">Stops waiting. The drain may still end.</param>
    /// <exception cref="MembersRefusedException">There is no such process.</exception>
    /// <exception cref="RaftClientException">The system group did not confirm the command. Repeat the call.</exception>
    public Task UndrainAsync(NodeId node, CancellationToken cancellationToken = default) =>
        SendAsync(node, isDrained: false, cancellationToken);

    /// <summary>Waits until a process has no replicas and no vote, so that stopping it costs no group anything.</summary>
    /// <param name="node">The process.</param>
    /// <param name="cancellationToken">Stops waiting, not the moves.</param>
    /// <exception cref="NoAnswerException">This process does not belong to the system group yet.</exception>
    public async Task WaitUntilDrainedAsync(NodeId node, CancellationToken cancellationToken = default)
    {
        while ((await GetStatusAsync(cancellationToken).ConfigureAwait(false)).Processes
            .Any(process => process.Node == node && process.State != ProcessState.Drained))
            await Pause.ForAsync(_context.Settings.PlacementInterval, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Finds the groups that have lost their majority, and the best replica of each. It changes nothing.</summary>
    /// <param name="lost">The processes that are gone for good.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="GroupRefusedException">
    /// A lost process answers, another replica of such a group does not, or a process runs an earlier release.
    /// </exception>
    /// <exception cref="NoAnswerException">This process has not joined the system group, or not read its catalogue.</exception>
    public async Task<RecoveryPlan> PlanRecoveryAsync(
        IReadOnlyCollection<NodeId> lost, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(lost);
        var (choices, withoutReplica) =
            await new GroupRecovery(_context, lost).PlanAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        return new RecoveryPlan([.. lost], choices, withoutReplica);
    }

    /// <summary>
    /// Continues each group of a plan from its survivor, and waits until it has a leader. The other groups serve meanwhile. A
    /// group that has a majority by now is left alone, so the call can be repeated. Acknowledged writes can be lost.
    /// </summary>
    /// <param name="plan">The result of <see cref="PlanRecoveryAsync"/>.</param>
    /// <param name="cancellationToken">Stops waiting. A recovery that has begun continues.</param>
    /// <exception cref="ArgumentException">A floor of the plan is out of range.</exception>
    /// <exception cref="GroupRefusedException">The plan is outdated, or would be refused now. Plan again.</exception>
    /// <exception cref="NoAnswerException">A group has no leader yet. Repeat the call.</exception>
    /// <exception cref="RaftClientException">The system group did not confirm a command. Repeat the call.</exception>
    public Task RecoverAsync(RecoveryPlan plan, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(plan);
        var floor = new HistoryFloor(plan.IndexFloor, plan.TermFloor);
        if (floor.Problem is { } problem) throw new ArgumentException(problem, nameof(plan));
        return new GroupRecovery(_context, plan.Lost) { Floor = floor }
            .RunAsync([.. plan.Groups.Select(group => group.Choice)], cancellationToken);
    }

    /// <summary>Returns whether a process has no replica, and no vote in the system group.</summary>
    internal static bool IsEmpty(IEnumerable<CatalogEntry> entries, NodeStatus? system, NodeId node, bool mustHaveDeleted) =>
        system?.Members.All(member => member.NodeId != node) == true
        && entries.All(entry => entry.IsDropped
            || (entry.Placement?.Includes(node.Value) == false && !(mustHaveDeleted && entry.IsHostedBy(node))));

    /// <inheritdoc cref="PlacementRules.WhyTooFewWithout"/>
    internal static string? WhyTooFewWithout(PlannerContext context, NodeId node) =>
        PlacementRules.WhyTooFewWithout(context.Follower.Reader.Table, node.Value, ProcessesNeeded(context));

    private static int ProcessesNeeded(PlannerContext context) =>
        context.Follower.Reader.Entries.Where(entry => !entry.IsDropped).Select(context.Process.ReplicasOf)
            .Append(ClusterStatus.VotersOfSystem(context.Settings)).Max();

    /// <summary>The catalogue decides between simultaneous drains. Among mixed releases, only the check here is made.</summary>
    private async Task SendAsync(NodeId node, bool isDrained, CancellationToken cancellationToken)
    {
        Require(node);
        var drain = new Draining(node.Value, isDrained) { Needed = ProcessesNeeded(_context) };
        if (PlacementRules.WhyNoDrain(_context.Follower.Reader.Table, drain) is { } why)
            throw new MembersRefusedException(MembersRefusal.Invalid, why);
        var command = new CatalogCommand { Placement = new PlacementCommand { Drain = drain } };
        var applied = await _context.Follower.Catalog.ProposeAsync(command, cancellationToken).ConfigureAwait(false);
        if (applied.Result.Refused is { } refused)
        {
            // The process may have been forgotten meanwhile.
            Require(node);
            throw new MembersRefusedException(MembersRefusal.Invalid, refused);
        }

        // The caller's next look must not find the process as it was.
        var read = _context.Follower.WhenAsync(() => _context.Follower.Reader.ReadTo >= applied.Index, cancellationToken);
        await Task.WhenAny(read, Pause.ForAsync(_context.Settings.Client.RequestTimeout, cancellationToken))
            .ConfigureAwait(false);
    }

    private ProcessEntry Require(NodeId node)
    {
        var table = _context.Follower.Reader.Table;
        return table?.Find(node.Value) ?? throw new MembersRefusedException(
            MembersRefusal.NoSuchNode,
            table is null
                ? "Placement has not begun; try again when all processes run."
                : $"There is no process {node}: there are {string.Join(", ", table.Processes.Select(process => process.Node))}.");
    }

    private static ProcessStatus Describe(ClusterStatus cluster, string name)
    {
        var (node, known, report) = (new NodeId(name), cluster.Table?.Find(name), cluster.Reports.GetValueOrDefault(name));
        var state = known?.IsDrained == true || report?.Facts.IsLeaving == true
            ? IsEmpty(cluster.Entries, cluster.System, node, report is not null) ? ProcessState.Drained : ProcessState.Draining
            : report is not null ? ProcessState.Up
            : known?.IsDead == true ? ProcessState.Dead
            : ProcessState.Silent;
        return new ProcessStatus(
            node, state, report?.Facts.Zone ?? known?.Zone ?? "", report?.Facts.Machine ?? known?.Machine ?? "")
        {
            IsSystemVoter = cluster.System.Members.Any(member => member.NodeId == node),
            Replicas = cluster.Entries.Count(entry => entry.Placement?.Voters.Contains(name) == true),
            Leaderships = cluster.Entries.Count(entry => cluster.LeaderOf(entry)?.Node == name),
            StateBytes = report?.Replicas.Sum(replica => replica.Bytes) ?? 0,
            WritesPerSecond = report?.Replicas.Sum(replica => replica.WritesPerSecond) ?? 0,
            MemoryBytes = report?.Facts.MemoryBytes ?? 0,
            BusyProcessors = report?.Facts.BusyProcessors ?? 0,
            WhyFull = report?.Facts.WhyFull,
        };
    }

    private PlacedGroupStatus Describe(ClusterStatus cluster, CatalogEntry entry)
    {
        var leader = cluster.LeaderOf(entry);
        string[] voters = [.. (entry.Placement?.Voters ?? []).Order(StringComparer.Ordinal)];
        string AdviceOn(string voter) => leader is null && !entry.IsFormed
            && entry.Members.FirstOrDefault(member => member.StartsWith($"{voter}=", StringComparison.Ordinal)) is { } first
                ? " A new group needs all its first replicas. Start that process; if it is lost, start one with an empty folder "
                    + $"as {first}."
                : "";
        string? ProblemOf(string voter) =>
            cluster.Reports.GetValueOrDefault(voter) is not { } report ? $"{voter} does not answer.{AdviceOn(voter)}"
            : report.Replicas.FirstOrDefault(replica => replica.Group == entry.Id.Value)?.Problem is { } problem
                ? $"{voter} is unavailable: {problem}."
            : leader?.Replica.Leads!.Absent.Contains(voter) == true ? $"{voter} does not follow the leader."
            : null;
        return new PlacedGroupStatus(
            entry.Name, NodeOf(leader?.Node), [.. voters.Select(voter => new NodeId(voter))], _context.Process.ReplicasOf(entry))
        {
            StateBytes = leader?.Replica.Bytes ?? 0,
            WritesPerSecond = leader?.Replica.WritesPerSecond ?? 0,
            Problems = [.. voters.Select(ProblemOf).OfType<string>()],
        };
    }

    private static PlacementMove Describe(ReplicaMove move) => new(move.Group, NodeOf(move.From), NodeOf(move.To), move.Reason);

    private static NodeId? NodeOf(string? name) => name is null ? null : new NodeId(name);
}
