using Raft.Actors.Configuration;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Raft.Simulation.Engine;
using Raft.Simulation.Network;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Clusters;

/// <summary>
/// Lets the voters of a group fall behind one by one, and then harms all but one of them at once: stores are lost, damaged,
/// unreadable or without room, and journals are blank or old. If those that start again have a majority and the data, they must
/// serve. Otherwise a recovery must keep each committed entry that they have, or its plan must say that it does not.
/// </summary>
/// <param name="group">The group, which has converged.</param>
internal sealed class CombinedFaults(SimulatedGroup group)
{
    public const string Name = "a majority with the data serves";

    private static readonly TimeSpan LongestLag = TimeSpan.FromMilliseconds(700);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(40);

    /// <summary>The time for which nodes run that need not serve. They must still destroy nothing.</summary>
    private static readonly TimeSpan Trial = TimeSpan.FromSeconds(3);

    private readonly SeededRandom _random = group.Random("combined faults");

    public WorkloadRule Rule { get; } = new(Name, group, "docs/design/state-store.md");

    private SimulatedWorld World => group.World;

    private SimulatedNode[] Voters => [.. group.Observer.Cluster.CommittedMembers.VoterIds.Select(group.NodeOf)];

    /// <summary>
    /// Starts the harmed nodes, or most of them. Afterwards the faults end, and the node with all data may start.
    /// </summary>
    public void Run()
    {
        World.IsLoaded = true;
        if (FallBehind() is not [.. var harmed, _]) return;
        var ends = Harm(harmed);
        SimulatedNode[] running = [.. harmed.Where(_ => harmed.Length == 2 || _random.Chance(0.9))];
        var data = new RemainingData(running);
        var mustServe = 2 * data.Voting.Count > harmed.Length + 1 && data.CanLead;
        foreach (var node in running) node.Host.Start("restart after combined faults");
        var serves = World.RunUntil(World.Loop.Now + (mustServe ? Patience : Trial), () => running.Any(Serves));
        if (mustServe && !Rule.Holds(serves))
            Fail($"{string.Join(", ", data.Voting)} are a majority, and have a state and the log after it", "nobody serves");
        ends();
    }

    /// <summary>Comes last, because a recovery takes back what Raft has promised.</summary>
    public void Recover()
    {
        if (FallBehind() is not [.., var newest] all) return;
        SimulatedNode[] left = [.. all[..^1].OrderBy(_ => _random.Next()).Take(all.Length / 2)];
        var committed = group.Observer.Committed;
        Term? TermOf(LogIndex index) => index > committed ? null : newest.View.Log.TermAt(index);
        Harm(left, onlyStores: true);
        var data = new RemainingData(left);
        var (held, reachable) = (RemainingData.NewestOf(left, TermOf), RemainingData.NewestOf(data.WithState, TermOf));
        group.Observer.EndHistory();
        foreach (var node in left) node.Host.Start("restart of a remaining node");
        World.RunUntil(World.Loop.Now + Trial);
        var choice = Plan(left);
        for (var end = World.Loop.Now + Patience; choice is { IsPremature: true } && World.Loop.Now < end;) choice = Plan(left);
        var kept = choice?.Last.Index ?? LogIndex.Zero;
        if (!Rule.Holds(kept >= reachable && (kept >= held || choice is not { Newer: null })))
            Fail($"the remaining disks have the committed entries up to {held}", $"a recovery keeps {kept}, and does not say so");

        // Damage that the survivor has yet to find would end the recovery, and the operator would plan again.
        if (choice is not null && !group.NodeOf(choice.Survivor.NodeId).View.HasHarmedStore) Continue(choice);
    }

    private static bool Serves(SimulatedNode node) => node.View.State is { IsRunning: true, Role: RaftRole.Leader } state
        && state.LastTerm == state.Term && state.LastApplied == state.LastIndex;

    /// <returns>The voters in the order in which they stopped, so that the last has all entries; none of a small group.</returns>
    private SimulatedNode[] FallBehind()
    {
        if (Voters is not { Length: >= 3 } voters || voters.Any(node => node.View.IsImpaired)) return [];
        World.IsLoaded = true;
        World.AllowOperations(200);
        foreach (var caller in World.Callers.Where(caller => !caller.IsWaiting)) caller.Work();
        foreach (var node in voters.OrderBy(node => (node.View.State.Role == RaftRole.Leader, _random.Next())).ToArray())
        {
            World.RunUntil(World.Loop.Now + (_random.Between(TimeSpan.Zero, LongestLag) / (1 << _random.Next(8))));
            node.Host.Crash("crash before combined faults");
        }

        foreach (var host in World.Hosts) host.Crash("crash before combined faults");
        return [.. voters.OrderBy(node => (node.View.Disk.Log.LastTerm.Value, node.View.Disk.Log.LastIndex.Value))];
    }

    /// <returns>An action that ends the faults that can end.</returns>
    private Action Harm(SimulatedNode[] nodes, bool onlyStores = false)
    {
        Action ends = () => { };
        foreach (var node in nodes)
        {
            var (store, draw) = (node.View.Disk.Store, _random.Next(10));
            if (draw < 2 && nodes.Count(other => other.View.HasLostData) < (Voters.Length - 1) / 2 && !onlyStores)
                LoseJournal(node);
            if (draw is < 2 or > 6 || node.Stores!.Peek(store) is null) continue;
            if (draw == 2 && !onlyStores)
            {
                (node.View.IsShortOfRoom, node.View.MayAvoidLeading) = (true, true);
                ends += node.Stores.Fill(store);
                ends += () => node.View.IsShortOfRoom = false;
                continue;
            }

            node.View.HasHarmedStore = true;
            if (draw == 3) ends += node.Stores.MakeUnreadable(store);
            else node.OnTrouble(node.Stores.Harm(store));
        }

        return ends;
    }

    private void LoseJournal(SimulatedNode node)
    {
        if (!new MemberChanges(group).MayLoseData(node)) return;
        if (_random.Chance(0.5)) node.LoseDisk(isNoticed: true);
        else node.RollBackJournal(events: 1 + _random.Next(16));
    }

    private RecoveryChoice? Plan(SimulatedNode[] left)
    {
        var statuses = Ask(left);
        for (var end = World.Loop.Now + Patience; statuses.Count < left.Length && World.Loop.Now < end;) statuses = Ask(left);
        if (!Rule.Holds(statuses.Count == left.Length))
            Fail($"a recovery asks {left.Length} running nodes for their status", $"{statuses.Count} answer");
        return RecoveryChoice.Of(entry: null, known: null, statuses);
    }

    private List<NodeStatus> Ask(SimulatedNode[] left)
    {
        var statuses = new List<NodeStatus>();
        foreach (var node in left)
            node.Supervisor!.Tell(GetStatus.Instance, new Receiver(node.SupervisorEndpoint, (answer, _) =>
            {
                if (answer is NodeStatus status) statuses.Add(status);
            }));
        World.RunUntil(World.Loop.Now + TimeSpan.FromSeconds(1));
        return statuses;
    }

    private void Continue(RecoveryChoice choice)
    {
        var survivor = group.NodeOf(choice.Survivor.NodeId);
        foreach (var host in World.Hosts) host.Crash("stop for a recovery");
        survivor.Reconfigure(
            survivor.Settings.WithRecovery(ClusterRecovery.Online(choice.Cluster, choice.Survivor.ClusterId, default)));
        survivor.Host.Start("start with a recovery");
        if (!Rule.Holds(World.RunUntil(World.Loop.Now + Patience, () => Serves(survivor))))
            Fail($"the plan chose {survivor}, which has a state", "it does not serve");
    }

    private void Fail(string fact, string contradiction)
    {
        Rule.Violated(fact, $"{contradiction}: {Recovery.StatesOf(group)}");
        throw new ViolationException(group.Observer.Violation!);
    }
}
