using Akka.Actor;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Network;

namespace Raft.Simulation.Connecting;

/// <summary>Gives each process of a run a <see cref="Connection"/> to each machine that it sends to.</summary>
internal sealed class Connections
{
    private const string Source = "docs/design/node.md";

    private readonly Dictionary<(NetworkedProcess From, string To), Connection> _open = [];

    public Connections(SimulatedWorld world)
    {
        (World, Random) = (world, world.Random("connections"));
        Frames = new WorkloadRule("a message becomes one true frame", world.AllGroups[0], Source);
        Order = new WorkloadRule("no frame overtakes a refused one", world.AllGroups[0], Source);
        world.Network.Carry = Carry;
    }

    public SimulatedWorld World { get; }

    public SeededRandom Random { get; }

    public WorkloadRule Frames { get; }

    public WorkloadRule Order { get; }

    public IEnumerable<WorkloadRule> Rules => [Frames, Order];

    private void Carry(NetworkedProcess origin, IActorRef sender, Packet packet)
    {
        var key = (origin, packet.To.Machine.Name);
        if (!_open.TryGetValue(key, out var connection)) _open[key] = connection = new Connection(this, origin, packet.To);
        connection.Send(sender, packet);
    }
}
