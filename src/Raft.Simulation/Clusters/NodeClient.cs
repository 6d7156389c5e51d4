using Akka.Actor;

namespace Raft.Simulation.Clusters;

/// <summary>
/// A client in the process of a node, with which it shares its links, clock, pauses and death. Each has a name of its own,
/// because the ids of requests begin anew in each process.
/// </summary>
internal sealed class NodeClient : ClientMachine
{
    public NodeClient(SimulatedGroup group, HostProcess process)
        : base(group, $"{process.Machines[0].Name}.p{process.Number}", process.Machines[0].Number, process.Machines[0].Number)
    {
        (Process, Line) = (process, process.Machines[0].Name);
        Client = process.StartCompanion(ClientIn(process), $"client-{group.Number}");
    }

    public IActorRef Client { get; }

    public override string Line { get; }

    protected override IActorRef Actor => Client;

    /// <summary>The tasks of the process look for requests that have ended.</summary>
    public override void Observe()
    {
    }
}
