using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Raft.Simulation.Catalog;
using Raft.Simulation.Clusters;
using Raft.Simulation.Network;

namespace Raft.Simulation.Placing;

/// <summary>
/// Ends a run with the loss of two of a group's three processes, while the third lacks their last entries. An operator recovers
/// the groups that have no majority left. Then each lost process returns, with its old disk or a blank one.
/// </summary>
/// <param name="groups">The groups, which have settled.</param>
/// <param name="rule">Gets the violations.</param>
internal sealed class LostMajority(PlacedGroups groups, WorkloadRule rule)
{
    private static readonly TimeSpan LatestReturn = TimeSpan.FromSeconds(3);

    private SimulatedWorld World => groups.World;

    public void Run()
    {
        var victim = World.Groups[groups.Random.Next(World.Groups.Count)];
        SimulatedNode[] voters = [.. victim.Members.OrderBy(_ => groups.Random.Next())];
        if (voters is not [var survivor, _, _]) return;
        var (lost, workload) = (voters[1..], (IRecoveredWorkload)victim.Workload);

        survivor.Host.Crash("crash before the others are lost");
        Repeat(process => workload.ChangeAsync(victim, process), "a group does not serve without one of its replicas");
        foreach (var node in lost) node.Host.Crash("the process is lost");
        NodeId[] names = [.. lost.Select(node => node.View.Id)];
        foreach (var group in World.AllGroups.Where(group => MayLoseEntries(group, names))) group.Observer.EndHistory();
        survivor.Host.Start("restart of the survivor");

        World.Crashes!.End = TimeSpan.MaxValue;
        Repeat(process => RecoverAsync((CatalogProcess)process.Catalog!, names), "the recovery does not end");
        Repeat(process => workload.ContinueAsync(victim, process), "the recovered group does not serve");
        Return(lost, victim.Nodes.Except(lost));
        groups.Await(rule, () => groups.Unsettled() ?? Divided() ?? workload.ProblemOf(victim), LatestReturn);
    }

    /// <summary>The lost processes hear each other sooner than they hear the others.</summary>
    private void Return(SimulatedNode[] lost, IEnumerable<SimulatedNode> others)
    {
        // Longer than an election, and shorter than the time for which a process waits for another one.
        var slowAnswer = 1.2 * lost.Min(node => node.Settings.ElectionTimeoutMax);
        Link[] links = [.. others.SelectMany(_ => lost, (from, to) => World.Network[from, to])];
        foreach (var link in links) link.Slowness += slowAnswer;
        foreach (var host in lost.Select(node => node.Host))
        {
            World.RunUntil(World.Loop.Now + (groups.Random.Next(2) * groups.Random.Between(TimeSpan.Zero, LatestReturn)));
            foreach (var node in groups.Random.Chance(0.3) ? host.Nodes.Cast<SimulatedNode>() : [])
                node.LoseDisk(isNoticed: false);
            host.Start("return of a lost process");
        }

        if (!rule.Holds(!World.RunUntil(World.Loop.Now + LatestReturn, () => OldLeader(lost) is not null)))
            rule.Violated("a recovery has replaced a cluster", $"{OldLeader(lost)} returns and is elected in it");
        foreach (var link in links) link.Slowness -= slowAnswer;
    }

    private static SimulatedNode? OldLeader(SimulatedNode[] lost) => lost
        .SelectMany(node => node.Host.Nodes.Cast<SimulatedNode>())
        .FirstOrDefault(node => node.View is { State: { IsRunning: true, Role: RaftRole.Leader }, Disk.Cluster: { } own }
            && node.Group.Nodes.Any(other => other.View.Disk.Cluster?.Supersedes(own) == true));

    /// <summary>The checks of actors span all their groups.</summary>
    private static bool MayLoseEntries(SimulatedGroup group, NodeId[] lost) =>
        group.Workload is IHostedWorkload || group.Members.Select(node => group.Observer.Cluster.MembersOf(node.View))
            .Any(members => members.IsChanging || 2 * members.VoterIds.Except(lost).Count() <= members.VoterIds.Length);

    private static async Task RecoverAsync(CatalogProcess process, NodeId[] lost)
    {
        var recovery = new GroupRecovery(process.Context, lost);
        var (choices, _) = await recovery.PlanAsync().ConfigureAwait(false);
        await recovery.RunAsync(choices, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Describes a group whose running nodes differ in their term or their leader; null if there is none.</summary>
    private string? Divided() => World.AllGroups
        .Where(group => group.Nodes.Where(node => node.View.State.IsRunning || !group.IsOfCatalog)
            .DistinctBy(node => (node.View.State.Term, node.View.State.IsRunning, node.View.State.Leader)).Count() > 1)
        .Select(group => $"group {group.Settings.Group} is divided: {Recovery.StatesOf(group)}")
        .FirstOrDefault();

    /// <summary>Runs work in any process until it succeeds, as an operator repeats a command.</summary>
    private void Repeat(Func<HostProcess, Task> work, string otherwise)
    {
        var (process, isDone, last) = ((HostProcess?)null, false, "no answer");
        groups.Await(rule, () =>
        {
            if (isDone) return null;
            if (process is not { IsDead: false })
                (process = World.Hosts[groups.Random.Next(World.Hosts.Count)].Process)?.Tasks.Post(() => _ = TryAsync());
            return $"{otherwise}: {last}";
        });

        async Task TryAsync()
        {
            try
            {
                await work(process!).ConfigureAwait(false);
                isDone = true;
            }
            catch (Exception e) when (e is RaftClientException or RaftGroupException)
            {
                (process, last) = (null, e.Message);
            }
            catch (Exception e)
            {
                // Nobody awaits this task, so the violation is the only place to report it.
                last = e.ToString();
            }
        }
    }
}
