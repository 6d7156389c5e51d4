using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Broadcasts;
using Raft.ReplicatedActors.Protocol;

namespace Raft.Simulation.Handlers;

/// <summary>
/// One hub for all processes of a run and for its test. So a test loses no message that a handler has sent, and a watch needs no
/// heartbeats, which would be nearly all the work of a simulated day.
/// </summary>
internal sealed class SimulatedBroadcasts : IBroadcastNetwork
{
    public SimulatedBroadcasts() => Hub = new BroadcastHub(this, HeapBudget.Ample);

    public BroadcastHub Hub { get; }

    public ulong Id => 1;

    public bool IsClient => false;

    /// <summary>Only sessions have times.</summary>
    public TimeSpan Now => TimeSpan.Zero;

    public TimeSpan RequestTimeout => TimeSpan.MaxValue;

    public IEnumerable<string> Nodes => [];

    public void Send(string node, BroadcastFrame frame) => throw new ArgumentException("There is no other node.", nameof(node));

    public void RequestFlush() => Hub.Flush();
}
