using Raft.Actors.Catalog;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Network;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Catalog;

/// <summary>The groups of a run whose processes follow the catalogue of a system group.</summary>
internal abstract class CatalogGroups
{
    public const string Kind = "store";
    public const int Replicas = 3;

    private const string InPeace = "the faults have ended and the clients have stopped";

    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(250);

    private readonly TimeSpan _faultsEnd;

    /// <param name="systemGroup">The system group.</param>
    /// <param name="hocon">The settings that the other groups share.</param>
    /// <param name="faultsEnd">Until when processes hesitate or crash after steps, and requests come late.</param>
    protected CatalogGroups(SimulatedGroup systemGroup, string hocon, TimeSpan faultsEnd)
    {
        (SystemGroup, Hocon, _faultsEnd, Random) = (systemGroup, hocon, faultsEnd, systemGroup.World.Random("catalogue"));
        Reporters =
        [
            .. systemGroup.Nodes.Select(node => World.Network.Add(node, "reporter", () => ProcessOf(node.Host)!.Reporter)),
        ];
        World.Crashes = new StepCrashes(World) { End = faultsEnd };
        foreach (var host in World.Hosts) host.FollowCatalog = process => new CatalogProcess(this, process);
    }

    public SimulatedGroup SystemGroup { get; }

    public SimulatedWorld World => SystemGroup.World;

    public string Hocon { get; }

    public SeededRandom Random { get; }

    /// <summary>The address at which each host answers planners.</summary>
    public IReadOnlyList<Endpoint> Reporters { get; }

    public bool HasFaults => World.Loop.Now < _faultsEnd;

    /// <summary>Whether disks are also lost after the other faults have ended.</summary>
    public bool LosesDisks { get; init; }

    /// <summary>Whether the processes are spread over as many zones as a group has replicas.</summary>
    public bool HasZones { get; protected init; }

    /// <summary>The groups that the program names.</summary>
    public IReadOnlyList<CatalogEntry> OfProgram { get; protected init; } = [];

    /// <summary>The number of transfers of leaderships that planners have requested.</summary>
    public long Transfers { get; set; }

    /// <summary>The properties that it checks besides the standard ones.</summary>
    public abstract IEnumerable<WorkloadRule> Rules { get; }

    /// <summary>The catalogue of the node that has applied most.</summary>
    protected CatalogPage Newest => CatalogCodec.Read(SystemGroup.Nodes.MaxBy(node => node.View.State.LastApplied)!
        .View.Machine!.Query(CatalogCodec.Json.Write(new CatalogQuery(After: 0))));

    /// <summary>Returns a group, which joins the run when the first process needs it.</summary>
    public SimulatedGroup this[GroupId id] => World.AllGroups.FirstOrDefault(group => group.Settings.Group == id) ?? World.Add(
        SimulatedSettings.Of(World.Hosts.Count, $"{Hocon}\nraft.group = \"{id}\""), new KeyValueWorkload(), isOfCatalog: true);

    /// <summary>Runs on after the groups have recovered and the clients have stopped.</summary>
    /// <exception cref="ViolationException">The groups don't settle.</exception>
    public abstract void Settle();

    /// <summary>A process begins to delete its journal of a group that was not dropped.</summary>
    public abstract void OnDeleting(SimulatedReplica replica);

    protected static CatalogProcess? ProcessOf(SimulatedHost host) => (CatalogProcess?)host.Process?.Catalog;

    /// <summary>Runs until there has been no problem for a while.</summary>
    public void Await(WorkloadRule rule, Func<string?> problem, TimeSpan quiet = default)
    {
        var end = World.Loop.Now + Bound;
        for (var since = World.Loop.Now; ; World.RunUntil(World.Loop.Now + BetweenLooks))
        {
            var still = problem();
            if (!rule.Holds(still is null || World.Loop.Now < end)) rule.Violated(InPeace, still!);
            if (still is not null) since = World.Loop.Now;
            else if (World.Loop.Now - since >= quiet) return;
        }
    }

    /// <summary>Returns a problem that exists whenever a value differs from the last time.</summary>
    protected static Func<string?> Changing(Func<long> value, string problem)
    {
        var last = value();
        return () => last == (last = value()) ? null : problem;
    }
}
