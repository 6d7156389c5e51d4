using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Simulation.Engine;
using Raft.Simulation.Faults;

namespace Raft.Simulation.Clusters;

/// <summary>
/// Injects each fault at its start and ends it at its end. Faults of a process, a clock, a disk or a link hit all groups; the
/// others hit one.
/// </summary>
internal sealed class FaultInjector(SimulatedWorld world)
{
    private static readonly TimeSpan LatestCrash = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ClonePause = TimeSpan.FromMilliseconds(100);

    /// <summary>The share of clones that have only the name of the member.</summary>
    private const double Strangers = 0.3;

    private readonly DiskFaults _disks = new(world);
    private readonly NetworkFaults _network = new(world.Groups[0]);
    private readonly SeededRandom _groups = world.Random("groups of faults");

    /// <param name="faults">The faults.</param>
    /// <param name="end">When aimed faults must have ended.</param>
    public void Arm(IReadOnlyList<Fault> faults, TimeSpan end)
    {
        foreach (var fault in faults)
        {
            world.Loop.Schedule(fault.At, () =>
            {
                if (fault.Aim is null) Begin(fault, world.LiveGroups[_groups.Next(world.LiveGroups.Count)]);
                else (world.Ambush ??= new Ambush(world, end, Begin)).Add(fault);
            });
        }
    }

    private void Begin(Fault fault, SimulatedGroup group)
    {
        world.OnFault(fault);
        SimulatedNode Victim() => group.Nodes[fault.Nodes[0]];
        var end = fault.Kind switch
        {
            FaultKind.Crash => Crash(fault),
            FaultKind.CrashAll => CrashAll(),
            FaultKind.Pause => Pause(Victim()),
            FaultKind.SlowStateMachine => Slow(Victim(), TimeSpan.FromMilliseconds(fault.Strength)),
            FaultKind.ClockDrift => Drift(Victim(), fault.Strength),
            FaultKind.ClockJump => Jump(Victim(), TimeSpan.FromMilliseconds(fault.Strength)),
            FaultKind.LeadershipTransfer => Transfer(fault, group),
            FaultKind.MemberChange => new MemberChanges(group).Begin(fault),
            FaultKind.ClonedNode => Clone(Victim(), isBlank: fault.Strength < Strangers),
            FaultKind.SlowDisk or FaultKind.StalledDisk or FaultKind.FailingWrites or FaultKind.RejectedWrites
                or FaultKind.FalseFailures or FaultKind.FullDisk or FaultKind.UnreadableJournal or FaultKind.DamagedJournal
                or FaultKind.BlankDisk or FaultKind.TruncatedJournal or FaultKind.RolledBackJournal
                => _disks.Begin(fault, Victim()),
            _ => _network.Begin(fault),
        };
        world.Loop.Schedule(fault.Duration, end);
    }

    /// <summary>
    /// Crashes the node after it has handled this many messages: anywhere between receiving and answering, or writing and
    /// sending.
    /// </summary>
    private Action Crash(Fault fault)
    {
        var host = world.Hosts[fault.Nodes[0]];
        var process = host.Process;
        void Die()
        {
            if (process is { IsDead: false }) host.Crash("crash");
        }

        process?.DieAfter((int)fault.Strength, Die);
        world.Loop.Schedule(LatestCrash, Die);
        return () =>
        {
            Die();
            host.Start("restart");
        };
    }

    private Action CrashAll()
    {
        foreach (var host in world.Hosts) host.Crash("crash of all nodes");
        return () =>
        {
            foreach (var host in world.Hosts) host.Start("restart of all nodes");
        };
    }

    private Action Pause(SimulatedNode node)
    {
        if (node.Process is not { IsPaused: false } process) return () => { };
        world.Loop.Pause(process);
        return () => world.Loop.Resume(process);
    }

    private static Action Slow(SimulatedNode node, TimeSpan slowness)
    {
        node.StateMachineSlowness += slowness;
        return () => node.StateMachineSlowness -= slowness;
    }

    private static Action Drift(SimulatedNode node, double rate)
    {
        node.Host.ClockRate = rate;
        return () => node.Host.ClockRate = 1;
    }

    /// <summary>
    /// Asks the first node to transfer the leadership to the second or, if there is none, to the node that the leader chooses.
    /// </summary>
    private static Action Transfer(Fault fault, SimulatedGroup group)
    {
        NodeId? target = fault.Nodes.Count > 1 ? group.Nodes[fault.Nodes[1]].View.Id : null;
        group.Nodes[fault.Nodes[0]].Supervisor?.Tell(new TransferLeadership(target), ActorRefs.NoSender);
        return () => { };
    }

    /// <summary>Clones a member's machine, and starts the clone as soon as the cluster has left it behind.</summary>
    private Action Clone(SimulatedNode member, bool isBlank)
    {
        if (member.Group.Clone is not { IsFree: true } clone || member.IsDamaged || member.View.Disk.Cluster is null
            || member.Group.IsOfCatalog || !new MemberChanges(member.Group).MayLoseData(member))
            return () => { };

        clone.Clone(member, isBlank);
        void Start()
        {
            clone.StartIfOutdated();
            if (!clone.IsFree && clone.Process is null) world.Loop.Schedule(ClonePause, Start);
        }

        Start();
        return clone.Stop;
    }

    private static Action Jump(SimulatedNode node, TimeSpan error)
    {
        if (node.Process is { } process) process.WallClockError += error;
        return () => { };
    }
}
