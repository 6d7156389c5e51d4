using Raft.Actors.Configuration;
using Raft.Simulation.Checks;
using Raft.Simulation.Engine;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Clusters;

/// <summary>The parts of a world.</summary>
/// <param name="Settings">The settings of each node of each group.</param>
/// <param name="Clients">The number of clients.</param>
/// <param name="Workload">Creates the state machine and the clients' requests of a group.</param>
/// <param name="ThinkTime">A client's mean pause between two requests.</param>
/// <param name="MaxOperations">The maximum number of requests of all clients together.</param>
/// <param name="Latency">The latency of messages.</param>
/// <param name="Recorder">Records events for the diagram of one group; null to record nothing.</param>
/// <param name="Checks">The checks, new for a run with one group; null for all.</param>
/// <param name="StartsBlank">Whether fixed members start without a cluster.</param>
/// <param name="LatestDiscovery">The longest time until a node without a cluster learns another's address.</param>
/// <param name="IsWithoutFaults">Whether the run has no faults of nodes, disks, clocks and network.</param>
/// <param name="MembersChange">Whether operators change the members in this run.</param>
/// <param name="HasOldJournals">Whether an earlier version formed the cluster, whose journals have no numbers.</param>
/// <param name="HasClone">Whether members' machines are cloned in this run.</param>
/// <param name="SignsLog">Whether the nodes sign their logs.</param>
/// <param name="PlacesGroups">Whether a planner decides where these groups have nodes.</param>
/// <param name="DeliversAtOnce">Whether no delivery of an effect fails or hangs.</param>
/// <param name="HasStores">Whether the nodes have state stores.</param>
internal sealed record WorldOptions(
    IReadOnlyList<IReadOnlyList<RaftSettings>> Settings,
    int Clients,
    Func<Workload> Workload,
    TimeSpan ThinkTime,
    int MaxOperations,
    Latency Latency,
    TraceRecorder? Recorder,
    IReadOnlyList<Check>? Checks = null,
    bool StartsBlank = false,
    TimeSpan LatestDiscovery = default,
    bool IsWithoutFaults = false,
    bool MembersChange = false,
    bool HasOldJournals = false,
    bool HasClone = false,
    bool SignsLog = false,
    bool PlacesGroups = false,
    bool DeliversAtOnce = false,
    bool HasStores = false);
