using Akka.Actor;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Network;

/// <summary>A machine as one group sees it; at most one process runs on it at a time.</summary>
/// <param name="name">Its name, for example <c>n1</c>.</param>
/// <param name="number">Its number among all machines, the same in each group.</param>
/// <param name="groupNumber">The number of the group.</param>
internal abstract class Machine(string name, int number, int groupNumber)
{
    public string Name { get; } = name;

    /// <summary>The name of its line in a diagram.</summary>
    public virtual string Line => Name;

    public int Number { get; } = number;

    public int GroupNumber { get; } = groupNumber;

    /// <summary>The process on it; null while it is down.</summary>
    public NetworkedProcess? Process { get; protected set; }

    /// <summary>Gets the sender and each message in place of a process, if an actor of a scenario plays the machine.</summary>
    public Action<Machine, object>? Divert { get; set; }

    /// <summary>Whether its messages are shown to the checks of its group.</summary>
    public virtual bool IsObserved => true;

    /// <summary>Returns the address of an actor of this machine for other machines.</summary>
    public abstract Endpoint EndpointOf(IActorRef actor);

    public override string ToString() => Name;
}

/// <summary>An address for messages, independent of the process that currently runs on the machine.</summary>
/// <param name="machine">The machine.</param>
/// <param name="number">Its number among all endpoints.</param>
/// <param name="path">The address as Akka.Remote would write it.</param>
/// <param name="actor">The actor that is currently there; <c>Nobody</c> if there is none.</param>
internal sealed class Endpoint(Machine machine, int number, string path, Func<IActorRef> actor)
{
    public Machine Machine { get; } = machine;

    public int Number { get; } = number;

    public ActorPath Path { get; } = ActorPath.Parse(path);

    public IActorRef Actor => actor();
}

/// <summary>A process that reaches others through the network.</summary>
/// <param name="name">The name of its top-level actor.</param>
/// <param name="number">Its number among the processes of a run.</param>
/// <param name="machines">The machine that it runs on, as each of its groups sees it.</param>
/// <param name="network">The network.</param>
internal class NetworkedProcess(string name, int number, Machine[] machines, SimulatedNetwork network)
    : SimulatedProcess(name, number)
{
    private NetworkRef?[] _references = new NetworkRef?[network.Endpoints.Count];

    public Machine[] Machines { get; protected set; } = machines;

    /// <summary>Returns its machine as the group of the receiver sees it.</summary>
    public Machine MachineFor(Endpoint receiver) => Machines[Machines.Length == 1 ? 0 : receiver.Machine.GroupNumber];

    /// <summary>Returns the address from which one of its actors sends to a receiver.</summary>
    public virtual Endpoint EndpointOf(IActorRef sender, Endpoint receiver) => MachineFor(receiver).EndpointOf(sender);

    /// <summary>Returns this process's reference to an endpoint, which may be younger than the process.</summary>
    public IActorRef RefTo(Endpoint endpoint)
    {
        if (endpoint.Number >= _references.Length) Array.Resize(ref _references, 2 * network.Endpoints.Count);
        return _references[endpoint.Number] ??= new NetworkRef(network, this, endpoint);
    }
}
