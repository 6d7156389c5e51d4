using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>One look at all processes, and at the catalogue as this process has it. Any process can take one.</summary>
internal sealed class ClusterStatus
{
    /// <summary>The state that costs as much as an empty replica.</summary>
    private const double BytesPerReplica = 64 << 20;

    private readonly IPlacedProcess _process;
    private readonly RaftSettings _settings;
    private readonly Dictionary<string, (string Node, ReplicaReport Replica)> _leaders = [];

    private ClusterStatus(
        IPlacedProcess process, RaftSettings settings, CatalogReader reader, NodeStatus system, ProcessReport?[] all)
    {
        (_process, _settings, System, Table) = (process, settings, system, reader.Table);
        Entries = [.. reader.Entries.Where(entry => !entry.IsDropped)];
        Reports = all.OfType<ProcessReport>().ToDictionary(report => report.Node);
        foreach (var report in Reports.Values)
        {
            foreach (var replica in report.Replicas)
            {
                if (replica.Leads?.Term > (_leaders.GetValueOrDefault(replica.Group).Replica?.Leads!.Term ?? -1))
                    _leaders[replica.Group] = (report.Node, replica);
            }
        }
    }

    /// <summary>The status of this process's node of the system group.</summary>
    public NodeStatus System { get; }

    /// <inheritdoc cref="CatalogReader.Table"/>
    public PlacementTable? Table { get; }

    /// <summary>The groups that exist.</summary>
    public IReadOnlyList<CatalogEntry> Entries { get; }

    /// <summary>The reports of the processes that have answered.</summary>
    public IReadOnlyDictionary<string, ProcessReport> Reports { get; }

    /// <summary>The voters and learners of the system group. Only they learn where their replicas are.</summary>
    public IReadOnlyList<string> Members => field ??= [.. MembersOf(System)];

    /// <summary>The members, and the processes that the catalogue still has.</summary>
    public IEnumerable<string> Nodes => NodesOf(System, Table);

    /// <summary>The moves that have begun in groups that have a leader.</summary>
    public IReadOnlyList<ReplicaMove> Moves =>
        [.. Entries.Where(entry => LeaderOf(entry) is not null).Select(entry => entry.Placement?.Move).OfType<ReplicaMove>()];

    /// <summary>Returns how many voters the system group should have.</summary>
    public static int VotersOfSystem(RaftSettings settings) => Math.Max(3, settings.Replicas);

    /// <summary>Asks all processes at the same time.</summary>
    /// <exception cref="NoAnswerException">This process does not belong to the system group.</exception>
    public static async Task<ClusterStatus> TakeAsync(PlannerContext context, ReportCollector reports)
    {
        var (process, settings, reader) = (context.Process, context.Settings, context.Follower.Reader);
        var timeout = context.Inquiries.Timeout;
        var own = await process.AskNodeAsync(settings.Group, settings.NodeId, GetStatus.Instance, timeout).ConfigureAwait(false);
        if (own is not NodeStatus system)
            throw new NoAnswerException(
                $"{settings.NodeId} is unavailable: {(own as NodeDown)?.Reason.TrimEnd('.') ?? "it does not answer"}.");
        var asked = reports.CollectAsync([.. NodesOf(system, reader.Table).Select(node => new NodeId(node))]);
        return new ClusterStatus(process, settings, reader, system, await asked.ConfigureAwait(false));
    }

    /// <summary>Returns the process that says that it leads a group in the newest term; null if none does.</summary>
    public (string Node, ReplicaReport Replica)? LeaderOf(CatalogEntry entry) =>
        _leaders.TryGetValue(entry.Id.Value, out var leader) ? leader : null;

    /// <summary>Returns whether a group has a leader, and the voters that the catalogue says.</summary>
    public bool IsSettled(CatalogEntry entry) =>
        entry.Placement is { Move: null } placement && LeaderOf(entry)?.Replica.Leads is { IsChanging: false } leads
        && leads.Cluster == placement.Cluster && leads.Voters.ToHashSet().SetEquals(placement.Voters);

    /// <summary>Returns why a group of the program must not be dropped, as a clause; null if no process needs it.</summary>
    public string? WhyNeeded(CatalogEntry entry) => Members
        .Select(node => Reports.GetValueOrDefault(node) is not { } report ? $"{node} does not answer, and may need it"
            : report.Facts.Kinds.Contains(entry.Kind) ? $"the program of {node} still has it"
            : null)
        .FirstOrDefault(why => why is not null);

    /// <summary>Returns who leads the groups whose voters all answer, so that a silent process holds up no other.</summary>
    public Leaderships ToLeaderships() => new(
        [
            .. from entry in Entries
               where IsSettled(entry) && entry.Placement!.Voters.All(Reports.ContainsKey)
               let leads = LeaderOf(entry)!.Value
               select new LedGroup(
                   entry.Id,
                   new NodeId(leads.Node),
                   [.. entry.Placement!.Voters.Select(voter => new NodeId(voter))],
                   leads.Replica.WritesPerSecond,
                   IsFixed: leads.Replica.Leads!.Absent.Count > 0),
        ],
        Reports.Values.ToDictionary(report => new NodeId(report.Node), report => report.Preference));

    /// <summary>Returns what a plan depends on.</summary>
    /// <param name="isLost">Whether a voter of a group has been absent for too long; null if that is not known.</param>
    public Layout ToLayout(Func<string, string, bool>? isLost = null) => new(
        [.. (Table?.Processes ?? []).Select(Describe)],
        [.. Entries.Where(entry => entry.Placement is not null).Select(entry => Describe(entry, isLost))],
        _settings.BalanceTolerance);

    /// <summary>Returns the same for the voters of the system group, whose journal every process has anyway.</summary>
    public Layout ToLayoutOfSystem(Func<string, string, bool>? isLost = null)
    {
        var (name, absent) = (System.GroupId.Value, MoveStep.AbsentIn(System));
        var group = new PlannedGroup(name, [.. System.Members.Select(m => m.NodeId.Value)], VotersOfSystem(_settings))
        {
            Weight = 0,
            IsFixed = System.IsChangingMembers,
            Absent = absent,
            Lost = [.. absent.Where(voter => isLost?.Invoke(name, voter) == true)],
        };
        return new Layout([.. (Table?.Processes ?? []).Select(Describe)], [group]);
    }

    private PlannedProcess Describe(ProcessEntry process)
    {
        var facts = Reports.GetValueOrDefault(process.Node)?.Facts;
        return new PlannedProcess(process.Node)
        {
            Zone = process.Zone,
            Machine = process.Machine,
            IsSilent = facts is null,
            IsDead = facts is null && process.IsDead,
            IsDraining = process.IsDrained || facts?.IsLeaving == true,
            IsFull = facts?.WhyFull is not null || !process.Stays() || !Members.Contains(process.Node),
            Kinds = facts?.Kinds,
        };
    }

    private PlannedGroup Describe(CatalogEntry entry, Func<string, string, bool>? isLost)
    {
        var (placement, leader) = (entry.Placement!, LeaderOf(entry)?.Replica);
        var absent = leader?.Leads!.Absent ?? [];
        return new PlannedGroup(
            entry.Name, placement.Move?.After(placement.Voters) ?? placement.Voters, _process.ReplicasOf(entry))
        {
            Kind = entry.Kind,
            Weight = 1 + ((leader?.Bytes ?? 0) / BytesPerReplica),
            IsFixed = !IsSettled(entry),
            Absent = absent,
            Lost = [.. absent.Where(voter => isLost?.Invoke(entry.Name, voter) == true)],
            Excluded = entry.Hosts,
        };
    }

    private static IEnumerable<string> MembersOf(NodeStatus system) =>
        system.Members.Select(member => member.NodeId.Value).Concat(system.Learners.Select(learner => learner.NodeId.Value));

    private static IEnumerable<string> NodesOf(NodeStatus system, PlacementTable? table) =>
        MembersOf(system).Union((table?.Processes ?? []).Select(process => process.Node)).Order(StringComparer.Ordinal);
}
