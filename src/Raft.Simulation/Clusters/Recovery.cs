using Akka.Actor;
using Raft.Simulation.Checks.Liveness;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Clusters;

/// <summary>
/// The end of a run, when all faults have ended: every caller must get answers, the nodes of each group must converge, and no
/// group may keep what the groups of a process share.
/// </summary>
internal sealed class Recovery(SimulatedWorld world)
{
    public const string Name = "recovery";

    /// <summary>The number of requests per client that must be done after the last fault.</summary>
    private const int RequestsInPeace = 3;

    /// <summary>The number of client requests in that time, in addition to the plan's.</summary>
    private const int MaxRecoveryOperations = 500;

    private TimeSpan _bound;

    private TimeSpan RecoveryBound => world.Groups[0].Workload.RecoveryTime;

    private string Fact => $"the last fault ended {RecoveryBound.TotalSeconds:0} s ago";

    /// <summary>Describes the nodes of a group.</summary>
    public static string StatesOf(SimulatedGroup group) => string.Join(", ", group.Nodes.Select(n => n.View.State is var s
        ? $"{n.Name} {(s.IsRunning ? s.Role.ToString().ToLowerInvariant() : "down")} of term {s.Term} with log to "
            + $"{s.LastIndex}, committed {s.CommitIndex}"
        : ""));

    /// <param name="settle">Runs until the processes have followed the catalogue; null if the run has none.</param>
    public void Run(Action? settle)
    {
        world.RunUntil(world.Loop.Now + TimeSpan.FromMilliseconds(1));
        foreach (var group in world.Groups) (group.Workload as IHostedWorkload)?.OnFaultsEnded();
        foreach (var host in world.Hosts) host.Start("restart after the last fault");
        _bound = world.Loop.Now + RecoveryBound;
        Await(
            group => group.Members.Count == group.Observer.Cluster.CommittedMembers.All.Count,
            "the cluster is not bootstrapped, or a member that was added does not know it");

        var goals = world.Callers.Select(caller => (Caller: caller, Done: caller.Done + RequestsInPeace)).ToArray();
        var peace = world.Loop.Steps;
        world.AllowOperations(MaxRecoveryOperations);
        foreach (var caller in world.Callers.Where(caller => !caller.IsWaiting)) caller.Work();
        Await(_ => goals.All(goal => goal.Caller.Done >= goal.Done), "clients are still waiting for an answer");
        Await(group => group.Observer.Served.IsEveryKindServedSince(peace), "commands or queries are not answered");

        world.IsLoaded = false;
        Await(HasDelivered, "effects are not delivered");
        Await(HasFinished, "the workload does not finish");
        if (settle is not null)
        {
            settle();
            _bound = world.Loop.Now + RecoveryBound;
        }

        if (world.LiveGroups.Count > 1) AwaitWhatIsShared();
        Await(group => !group.Nodes.Any(node => node.IsTakingSnapshot), "a snapshot never begins");
        Await(
            group => world.Callers.All(caller => !caller.IsWaiting) && HasDelivered(group) && HasConverged(group)
                && HasFinished(group),
            "the nodes have not converged");
    }

    private static bool HasDelivered(SimulatedGroup group) => group.Effects?.AreDelivered != false;

    private static bool HasFinished(SimulatedGroup group) => (group.Workload as IHostedWorkload)?.Unfinished is null;

    public static bool HasConverged(SimulatedGroup group)
    {
        if (group.Observer.Cluster.CommittedMembers.IsChanging) return false;
        var members = group.Members;
        var first = members[0].View.State;
        if (first.Leader is not { } leader) return false;
        var leaders = 0;
        foreach (var node in members)
        {
            var state = node.View.State;
            if (state.Role == Actors.Protocol.RaftRole.Leader) leaders++;
            if (!state.IsRunning || state.Term != first.Term || state.Leader != leader || state.LastIndex != first.LastIndex
                || state.CommitIndex != state.LastIndex || state.LastApplied != state.LastIndex
                || state.DurableIndex != state.LastIndex)
                return false;
        }

        return leaders == 1;
    }

    /// <summary>Returns what a further group of this process could not get; null if nothing is taken.</summary>
    private static string? Taken(HostProcess process)
    {
        var hasTurn = process.Shared.Turns.TryBegin(ActorRefs.Nobody);
        process.Shared.Turns.End(ActorRefs.Nobody);
        return !hasTurn ? "the turn to take a snapshot" : process.Shared.Pending.TryAdd(0, max: 0) ? null : "room for commands";
    }

    private void AwaitWhatIsShared()
    {
        foreach (var process in world.Hosts.Select(host => host.Process!))
        {
            if (world.RunUntil(_bound, () => Taken(process) is null)) continue;
            throw new ViolationException(new Violation(
                NoGroupStarves.Property,
                NoGroupStarves.Decision,
                $"{Fact}, and the clients have stopped",
                $"a group of {process.Machines[0]} keeps {Taken(process)} from the others"));
        }
    }

    /// <summary>Runs until a condition holds for all groups at once.</summary>
    private void Await(Func<SimulatedGroup, bool> holds, string otherwise)
    {
        if (world.RunUntil(_bound, () => world.LiveGroups.All(holds))) return;

        // A backup can be hit by one crash after the other faults, and the time counts from the last one.
        if (world.Crashes?.LastRestart + RecoveryBound is { } later && later > _bound
            && world.RunUntil(_bound = later, () => world.LiveGroups.All(holds)))
            return;
        var group = world.LiveGroups.First(group => !holds(group));
        if (!world.IsLoaded && (group.Workload as IHostedWorkload)?.Unfinished is { } left) otherwise += $", and {left}";
        var violation =
            new Violation(Name, "liveness: Raft §5.4.3, dissertation §3.9", Fact, $"{otherwise}: {StatesOf(group)}");
        group.Observer.Found(violation);
        throw new ViolationException(violation);
    }
}
