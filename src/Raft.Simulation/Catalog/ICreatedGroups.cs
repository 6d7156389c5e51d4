using Raft.Simulation.Clusters;
using Raft.Simulation.Faults;

namespace Raft.Simulation.Catalog;

/// <summary>The groups that the catalogue lists, in a run whose one group is the system group.</summary>
internal interface ICreatedGroups : IDisposable
{
    /// <summary>All groups that a process has ever seen.</summary>
    IEnumerable<CreatedGroup> All { get; }

    /// <summary>How much each check has examined.</summary>
    IEnumerable<KeyValuePair<string, long>> Examined { get; }

    /// <summary>Starts what follows the catalogue in a process.</summary>
    ICatalogProcess StartIn(CatalogMachine machine, HostProcess process);

    /// <summary>Returns whether a node's group can go on if the node loses its journal now.</summary>
    bool MayLoseDisk(CreatedNode node);

    /// <summary>Runs on after the system group has recovered and the clients have stopped.</summary>
    /// <exception cref="Workloads.ViolationException">The groups don't settle.</exception>
    void Settle(FaultOptions faults);
}

/// <summary>What follows the catalogue in a process.</summary>
internal interface ICatalogProcess
{
    /// <summary>The process has made a step.</summary>
    void Observe();
}
