using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Testing;

/// <summary>
/// Kills the leader in the middle of requests. A test is over within milliseconds, so faults at random times would miss it.
/// </summary>
/// <param name="world">The run.</param>
internal sealed class Failovers(SimulatedWorld world)
{
    private const double Share = 0.4;

    /// <summary>A command takes its leader about a third of this, so some crashes hit the messages that it has caused.</summary>
    private const int MaxSteps = 60;

    /// <summary>Later requests are spared, so that a long test ends.</summary>
    private const int MaxCrashes = 20;

    private static readonly TimeSpan LongestOutage = TimeSpan.FromSeconds(2);

    private readonly SeededRandom _random = world.Random("failovers");
    private bool _isBusy;
    private int _crashes;

    /// <summary>Whether no more crashes may begin.</summary>
    public bool IsOver { get; set; }

    /// <summary>The test sends a request to a group.</summary>
    public void OnRequest(SimulatedGroup group)
    {
        if (_isBusy || _crashes == MaxCrashes || !_random.Chance(Share)) return;
        if (group.Nodes.FirstOrDefault(node => node.View.State is { IsRunning: true, Role: RaftRole.Leader }) is not { } leader)
            return;
        _isBusy = true;
        leader.Host.Process!.DieAfter(1 + _random.Next(MaxSteps), () => Crash(leader.Host));
    }

    private void Crash(SimulatedHost host)
    {
        if (IsOver) return;
        _crashes++;
        host.Crash("a failover");
        world.Loop.Schedule(_random.Between(TimeSpan.Zero, LongestOutage), () =>
        {
            host.Start("the end of a failover");
            _isBusy = false;
        });
    }
}
