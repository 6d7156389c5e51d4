using Raft.Actors.Reads;
using Raft.Simulation.Engine;
using Raft.Simulation.Network;

namespace Raft.Simulation.Clusters;

/// <summary>Each process asks its node for the leadership again and again, as work that only the leader may do.</summary>
/// <param name="group">The group.</param>
internal sealed class LeaderWork(SimulatedGroup group)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(150);

    /// <summary>Clocks drift by up to a tenth, so nothing can be required of shorter leases.</summary>
    private const double Drift = 0.1;

    public void Begin()
    {
        if (group.Settings is { IsPreVoteOn: true, IsCheckQuorumOn: true, MaxClockDrift: >= Drift }) Ask();
    }

    private void Ask()
    {
        foreach (var node in group.Nodes)
        {
            node.Job?.EndWithoutLease();
            if (node.Process is { IsPaused: false } process)
                node.Supervisor!.Tell(LeaseLeadership.Instance, WorkerOf(node, process));
        }

        group.Loop.Schedule(Interval, Ask);
    }

    private Listener WorkerOf(SimulatedNode node, SimulatedProcess process) => new(group.System, "worker", message =>
    {
        if (message is not LeadershipLease lease) return;
        bool IsValid() => !process.IsDead && process.Clock(group.Loop.Now) < lease.Until;
        if (lease == LeadershipLease.None) group.Observer.OnLeadershipRefused(node.View);
        else group.Observer.OnLeadershipLeased(node.View, lease, IsValid);
        if (IsValid()) node.Job?.OnLeased(lease.Term, IsValid);
    });
}
