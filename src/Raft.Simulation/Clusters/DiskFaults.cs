using Raft.Simulation.Disks;
using Raft.Simulation.Engine;
using Raft.Simulation.Faults;

namespace Raft.Simulation.Clusters;

/// <summary>Injects the faults of disks and ends them.</summary>
internal sealed class DiskFaults(SimulatedWorld world)
{
    private readonly SeededRandom _random = world.Random("depths of rollbacks");

    /// <returns>An action that ends the fault.</returns>
    public Action Begin(Fault fault, SimulatedNode node)
    {
        SimulatedNode[] ofHost = [.. node.Host.Nodes.Cast<SimulatedNode>()];
        return fault.Kind switch
        {
            FaultKind.DamagedJournal or FaultKind.BlankDisk when node.View.Disk.Store != 0 && _random.Chance(0.75) =>
                HarmStore(node),
            FaultKind.DamagedJournal => Damage(fault, node),
            FaultKind.BlankDisk or FaultKind.TruncatedJournal => Lose(fault, ofHost),
            FaultKind.RolledBackJournal => RollBack(fault, ofHost),
            _ => ofHost.Select(each => Trouble(fault, each)).Aggregate((ends, end) => ends + end),
        };
    }

    private Action Trouble(Fault fault, SimulatedNode node)
    {
        var trouble = node.Disk.Trouble;
        switch (fault.Kind)
        {
            case FaultKind.SlowDisk:
                var slowness = TimeSpan.FromMilliseconds(fault.Strength);
                trouble.Slowness += slowness;
                return () => trouble.Slowness -= slowness;
            case FaultKind.StalledDisk:
                Stall(fault, trouble);
                return () => { };
            case FaultKind.FailingWrites:
                trouble.Failures += fault.Strength;
                return () => trouble.Failures -= fault.Strength;
            case FaultKind.RejectedWrites:
                trouble.Rejections += fault.Strength;
                return () => trouble.Rejections -= fault.Strength;
            case FaultKind.FalseFailures:
                trouble.FalseFailures += fault.Strength;
                return () => trouble.FalseFailures -= fault.Strength;
            case FaultKind.FullDisk: return Fill(fault, node);
            default:
                trouble.UnreadableFaults++;
                return () => trouble.UnreadableFaults--;
        }
    }

    private Action Fill(Fault fault, SimulatedNode node)
    {
        node.Disk.Trouble.FullFaults++;
        node.View.MayAvoidLeading = true;
        if (fault.Strength < 0.5) Stall(fault, node.Disk.Trouble);
        return () => node.Disk.Trouble.FullFaults--;
    }

    private void Stall(Fault fault, DiskTrouble trouble)
    {
        var end = world.Loop.Now + fault.Duration;
        if (trouble.StalledUntil < end) trouble.StalledUntil = end;
    }

    /// <summary>
    /// Fewer than a majority of nodes may lose data. The others remember all promises; with fewer nodes nothing could be
    /// required.
    /// </summary>
    private static bool MayLoseData(SimulatedNode node)
    {
        if (node is SimulatedReplica replica) return replica.IsDispensable;
        var group = node.Group;
        var isBootstrapped = group.Nodes.Count(other => other.View.Disk.Cluster is not null) >= group.Observer.Cluster.VoterCount;
        return !node.IsDamaged && isBootstrapped && node.View.Disk.Cluster is not null
            && new MemberChanges(group).MayLoseData(node);
    }

    private static Action Lose(Fault fault, SimulatedNode[] nodes)
    {
        var host = nodes[0].Host;
        if (!nodes.All(MayLoseData)) return () => { };
        host.Crash("crash; its disk loses data");
        foreach (var node in nodes)
        {
            if (fault.Kind == FaultKind.BlankDisk) node.LoseDisk(isNoticed: fault.Strength < 0.5);
            else node.TruncateJournal(fault.Strength);
        }

        return () => host.Start("restart with the remaining data");
    }

    /// <summary>The journal stays whole. The node may find the harm at its start, in a later read, or in its scrub.</summary>
    private static Action HarmStore(SimulatedNode node)
    {
        if (!MayLoseData(node)) return () => { };
        node.Host.Crash("crash; its state store is harmed");
        if (node.Stores!.Peek(node.View.Disk.Store) is not null)
        {
            node.View.HasHarmedStore = true;
            node.OnTrouble(node.Stores.Harm(node.View.Disk.Store));
        }

        return () => node.Host.Start("restart with a harmed state store");
    }

    /// <summary>Most rollbacks lose a few events, and some hundreds.</summary>
    private Action RollBack(Fault fault, SimulatedNode[] nodes)
    {
        const int Doublings = 9;
        const string Why = "restart with a mark of loss";
        var host = nodes[0].Host;
        if (!nodes.All(MayLoseData)) return () => { };
        host.Crash("crash; its journal is rolled back");
        foreach (var node in nodes) node.RollBackJournal(events: 1 + _random.Next(1 << (int)(fault.Strength * Doublings)));
        if (_random.Chance(0.5)) return () => host.Start(Why);

        foreach (var node in nodes) node.Disk.Trouble.Failures++;
        host.Start(Why);
        return () =>
        {
            foreach (var node in nodes) node.Disk.Trouble.Failures--;
        };
    }

    /// <summary>
    /// The bit flips while the node is down. The node starts with the damaged journal, and its backup is restored in the end.
    /// </summary>
    private static Action Damage(Fault fault, SimulatedNode node)
    {
        if (node.IsDamaged || node.Disk.Rows == 0) return () => { };
        node.Host.Crash("crash; a bit flips in its journal");

        // The crash can complete the deletion of a dropped group's last events.
        var repair = node.Disk.Rows == 0 ? null : node.Disk.FlipBit((int)(fault.Strength * node.Disk.Rows));
        node.IsDamaged = true;
        node.Host.Start("restart with a damaged journal");
        return () =>
        {
            node.Host.Crash("stopped, to restore its journal");
            repair?.Invoke();
            node.IsDamaged = false;
            node.Host.Start("restart with its restored journal");
        };
    }
}
