using Akka.Actor;
using Raft.Simulation.Clusters;
using Raft.Simulation.Disks;
using Raft.Simulation.Network;

namespace Raft.Simulation.Catalog;

/// <summary>
/// The part of a host that follows the catalogue. It has the host's links, and the checks of the system group don't see its
/// messages.
/// </summary>
/// <param name="groups">The created groups.</param>
/// <param name="systemNode">The host's node of the system group.</param>
internal sealed class CatalogMachine(ICreatedGroups groups, SimulatedNode systemNode)
    : Machine(systemNode.Name, systemNode.Number, systemNode.GroupNumber), ICreatedNodes
{
    private readonly Dictionary<string, (Endpoint Endpoint, SimulatedDisk? Disk)> _actors = [];
    private int _names;

    public SimulatedNode SystemNode => systemNode;

    /// <summary>What runs in the host's process; null while it is down.</summary>
    public ICatalogProcess? Catalog { get; private set; }

    public override bool IsObserved => false;

    public bool MayLoseDisk => Nodes.All(groups.MayLoseDisk);

    private IEnumerable<CreatedNode> Nodes => groups.All.Select(group => group.Nodes[Number]);

    /// <summary>Returns an address that no actor had before, so that no answer reaches a later process.</summary>
    public Endpoint NewEndpoint(Func<IActorRef> actor) => systemNode.Group.Network.Add(this, $"temp-{++_names}", actor);

    /// <summary>Starts a top-level actor in the process.</summary>
    /// <param name="props">The actor.</param>
    /// <param name="endpoint">The address from which it and its children send.</param>
    /// <param name="disk">Their journal; null if they have none.</param>
    public IActorRef Start(Props props, Endpoint endpoint, SimulatedDisk? disk)
    {
        var actor = systemNode.Host.Process!.StartCompanion(props, $"created-{++_names}");
        _actors.Add(actor.Path.Name, (endpoint, disk));
        return actor;
    }

    public override Endpoint EndpointOf(IActorRef actor) => FindEndpoint(actor)!;

    public Endpoint? FindEndpoint(IActorRef actor)
    {
        var top = actor?.Path;
        while (top is { Depth: > 2 }) top = top.Parent;
        return top is not null && _actors.TryGetValue(top.Name, out var found) ? found.Endpoint : null;
    }

    public SimulatedDisk DiskOf(string actor) => _actors[actor].Disk!;

    public void StartIn(HostProcess process)
    {
        Process = process;
        Catalog = groups.StartIn(this, process);
    }

    public void Observe() => Catalog?.Observe();

    public void OnKilled()
    {
        (Process, Catalog) = (null, null);
        _actors.Clear();
        foreach (var node in Nodes) node.OnKilled();
    }

    public void LoseDisk()
    {
        foreach (var node in Nodes) node.LoseDisk();
    }
}
