using Raft.Actors.Catalog;

namespace Raft.Actors.Planning;

/// <summary>
/// Decides which replicas move where (docs/design/placement.md). Repairs come first, then drains, surplus voters, zones and
/// balance. No move worsens what comes before it in this order, and one for balance reduces the sum of the squares of the
/// processes' loads, so a plan ends. Pure.
/// </summary>
internal sealed class ReplicaPlanner
{
    /// <summary>A replica moves only if it is at most this part of the difference, or it would return when it grows.</summary>
    private const double MaxShare = 0.75;

    /// <summary>A shared zone is worse than any number of shared machines in a group.</summary>
    private const int ZoneCost = 100;

    private readonly Layout _layout;
    private readonly PlannedGroup[] _groups;
    private readonly Dictionary<string, Held> _processes;
    private readonly Held[] _staying;
    private readonly HashSet<int> _moved = [];

    private ReplicaPlanner(Layout layout)
    {
        (_layout, _groups) = (layout, [.. layout.Groups]);
        _processes = layout.Processes.ToDictionary(process => process.Node, process => new Held(process));
        _staying = [.. _processes.Values.Where(held => held.Process.Stays).OrderBy(held => held.Node, StringComparer.Ordinal)];
        foreach (var (number, group) in _groups.Index())
        {
            foreach (var voter in group.Voters) this[voter].Add(number, group.Weight);
        }
    }

    private IEnumerable<Held> Receivers => _staying.Where(held => !held.Process.IsFull);

    /// <summary>A voter that has not told the planner of itself is left alone, like one that is silent.</summary>
    private Held this[string node] =>
        _processes.GetValueOrDefault(node) ?? (_processes[node] = new Held(new PlannedProcess(node) { IsSilent = true }));

    /// <summary>Returns all moves, the most urgent first. Each is computed when it is read.</summary>
    public static IEnumerable<ReplicaMove> Plan(Layout layout) => new ReplicaPlanner(layout).Moves();

    /// <summary>Returns the moves that may begin now. Each rests on those before it, so none is skipped.</summary>
    /// <param name="layout">The processes and groups.</param>
    /// <param name="underWay">The moves that have begun.</param>
    /// <param name="max">The maximum number of moves at a time.</param>
    public static IReadOnlyList<ReplicaMove> Next(Layout layout, IReadOnlyCollection<ReplicaMove> underWay, int max)
    {
        var all = underWay.ToList();
        foreach (var move in Plan(layout).Take(max - underWay.Count))
        {
            if (all.Exists(other => other.Group == move.Group || (other.To is not null && other.To == move.To))) break;
            all.Add(move);
        }

        return all[underWay.Count..];
    }

    /// <summary>Returns the moves to cancel, because they repair nothing and keep the next repair from beginning.</summary>
    /// <inheritdoc cref="Next" path="/param"/>
    public static IReadOnlyList<ReplicaMove> Preempted(Layout layout, IReadOnlyCollection<ReplicaMove> underWay, int max)
    {
        bool IsRepair(ReplicaMove move) => move.From is not { } from
            || layout.Processes.Any(process => process.Node == from && (process.IsDead || process.IsSilent))
            || layout.Groups.Any(group => group.Name == move.Group && group.Lost.Contains(from));
        ReplicaMove[] others = [.. underWay.Where(move => move.To is not null && !IsRepair(move))];
        return others.Length > 0 && Plan(layout).FirstOrDefault() is { } next && IsRepair(next)
            ? [.. others.Where(move => underWay.Count >= max || move.To == next.To)]
            : [];
    }

    /// <summary>Returns the first voters of new groups. A group that would lack some takes processes that are full.</summary>
    public static IReadOnlyList<IReadOnlyList<string>> Place(Layout layout, IReadOnlyList<PlannedGroup> created)
    {
        var planner = new ReplicaPlanner(layout with { Groups = [.. created, .. layout.Groups] });
        for (var number = 0; number < created.Count; number++)
        {
            while (planner._groups[number] is var group && group.Voters.Count < group.Replicas
                && (planner.Best(group, null, planner.Receivers) ?? planner.Best(group, null, planner._staying)) is { } to)
                planner.Make(number, new ReplicaMove(group.Name, From: null, to, ""));
        }

        return [.. planner._groups.Take(created.Count).Select(group => group.Voters)];
    }

    private IEnumerable<ReplicaMove> Moves()
    {
        Func<PlannedGroup, ReplicaMove?>[] rules = [Rebuild, Complete, Drain, Shrink, Spread];
        for (var hasMoved = true; hasMoved;)
        {
            hasMoved = false;
            foreach (var rule in rules)
            {
                for (var number = 0; number < _groups.Length; number++)
                {
                    if (_groups[number].IsFixed || rule(_groups[number]) is not { } move) continue;
                    hasMoved = true;
                    yield return Make(number, move);
                }
            }

            while (Balance() is (var number, var move))
            {
                hasMoved = true;
                yield return Make(number, move);
            }
        }
    }

    private ReplicaMove? Rebuild(PlannedGroup group) =>
        group.Voters.FirstOrDefault(voter => this[voter].Process.IsDead || group.Lost.Contains(voter)) is { } lost
            ? TakeFrom(group, lost, $"the replica on {lost} is lost")
            : null;

    private ReplicaMove? Complete(PlannedGroup group) =>
        group.Voters.Count < group.Replicas && Best(group, leaving: null, Receivers) is { } to
            ? new ReplicaMove(group.Name, From: null, to, $"the group has {group.Voters.Count} of {group.Replicas} replicas")
            : null;

    private ReplicaMove? Drain(PlannedGroup group) =>
        group.Voters.FirstOrDefault(voter => this[voter].Process.IsDraining) is { } drained
            ? TakeFrom(group, drained, $"{drained} is drained")
            : null;

    private ReplicaMove? Shrink(PlannedGroup group) => group.Voters.Count > group.Replicas && IsWhole(group)
        ? new ReplicaMove(
            group.Name, Worst(group).First(), To: null, $"the group has {group.Voters.Count} replicas, not {group.Replicas}")
        : null;

    private ReplicaMove? Spread(PlannedGroup group)
    {
        foreach (var from in IsWhole(group) ? Worst(group) : [])
        {
            var cost = CostOf(group, from, from);
            if (cost > 0 && Best(group, from, Receivers) is { } to && CostOf(group, from, to) < cost)
                return new ReplicaMove(
                    group.Name, from, to, $"{from} shares a {(cost >= ZoneCost ? "zone" : "machine")} with another replica");
        }

        return null;
    }

    private (int Group, ReplicaMove Move)? Balance()
    {
        var least = _layout.Tolerance * _staying.Sum(held => held.Load) / Math.Max(1, _staying.Length);
        Held[] receivers = [.. Receivers.OrderBy(held => held.Load)];
        foreach (var from in _staying.OrderByDescending(held => held.Load))
        {
            foreach (var to in receivers.TakeWhile(to => from.Load - to.Load > least))
            {
                // A group has one move at a time, so those that have none yet go first.
                foreach (var number in from.Groups.OrderBy(_moved.Contains))
                {
                    var group = _groups[number];
                    if (group.Weight > 0 && group.Weight <= MaxShare * (from.Load - to.Load) && MayTrade(group, from, to))
                        return (number, new ReplicaMove(
                            group.Name, from.Node, to.Node, $"{to.Node} holds less than {from.Node}"));
                }
            }
        }

        return null;
    }

    private bool MayTrade(PlannedGroup group, Held from, Held to) =>
        !group.IsFixed && Takes(group, to) && CostOf(group, from.Node, to.Node) <= CostOf(group, from.Node, from.Node)
        && IsWhole(group);

    /// <summary>A voter goes without a successor only if enough remain, and no other one is missed.</summary>
    private ReplicaMove? TakeFrom(PlannedGroup group, string from, string reason) =>
        group.Voters.Count > group.Replicas && (IsAbsent(group, from) || IsWhole(group))
            ? new ReplicaMove(group.Name, from, To: null, reason)
            : Best(group, from, Receivers) is { } to ? new ReplicaMove(group.Name, from, to, reason)
            : null;

    private bool IsAbsent(PlannedGroup group, string voter) =>
        this[voter].Process is { IsSilent: true } or { IsDead: true } || group.Absent.Contains(voter);

    private bool IsWhole(PlannedGroup group) => !group.Voters.Any(voter => IsAbsent(group, voter));

    private static bool Takes(PlannedGroup group, Held held) =>
        !group.Voters.Contains(held.Node) && !group.Excluded.Contains(held.Node)
        && (group.Kind is null || held.Process.Kinds?.Contains(group.Kind) != false);

    private string? Best(PlannedGroup group, string? leaving, IEnumerable<Held> candidates) =>
        candidates.Where(held => Takes(group, held)).MinBy(held => (CostOf(group, leaving, held.Node), held.Load))?.Node;

    private IEnumerable<string> Worst(PlannedGroup group) =>
        group.Voters.OrderByDescending(voter => (CostOf(group, voter, voter), this[voter].Load));

    /// <summary>How much a process has in common with the voters that stay.</summary>
    private int CostOf(PlannedGroup group, string? leaving, string node)
    {
        var (process, cost) = (this[node].Process, 0);
        foreach (var voter in group.Voters)
        {
            if (voter == leaving) continue;
            var other = this[voter].Process;
            if (process.Zone.Length > 0 && process.Zone == other.Zone) cost += ZoneCost;
            if (process.Machine.Length > 0 && process.Machine == other.Machine) cost++;
        }

        return cost;
    }

    private ReplicaMove Make(int number, ReplicaMove move)
    {
        var group = _groups[number];
        _moved.Add(number);
        if (move.From is { } from) this[from].Remove(number, group.Weight);
        if (move.To is { } to) this[to].Add(number, group.Weight);
        _groups[number] = group with
        {
            Voters = move.After(group.Voters),
            Excluded = move.From is { } former ? [.. group.Excluded, former] : group.Excluded,
        };
        return move;
    }

    /// <summary>A process with the replicas that it would have after the moves so far.</summary>
    private sealed class Held(PlannedProcess process)
    {
        public PlannedProcess Process => process;

        public string Node => process.Node;

        public double Load { get; private set; }

        public SortedSet<int> Groups { get; } = [];

        public void Add(int group, double weight) => Load += Groups.Add(group) ? weight : 0;

        public void Remove(int group, double weight) => Load -= Groups.Remove(group) ? weight : 0;
    }
}
