using Akka.Actor;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Simulation.Engine;
using Raft.Simulation.Faults;
using Raft.Simulation.Network;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Clusters;

/// <summary>Everything that belongs to a run: event loop, ActorSystem, network, hosts, groups and callers.</summary>
internal sealed class SimulatedWorld : IDisposable
{
    /// <summary>The maximum number of nodes in a cluster.</summary>
    public const int MaxNodes = 9;

    private readonly long _seed;
    private readonly SimulatedSystem _system = SimulatedSystem.Rent();
    private readonly Listener _failures;
    private SimulatedGroup[] _groups;
    private int _processes;
    private int _operationsLeft;

    public SimulatedWorld(long seed, WorldOptions options)
    {
        (_seed, Options, _operationsLeft) = (seed, options, options.MaxOperations);
        Loop.Begin(Random("schedule"), RunObserver.OnStep);
        Network = new SimulatedNetwork(Loop, System, Random("network"), options.Latency, new GroupsObserver(this));
        Hosts = [.. options.Settings[0].Select(_ => new SimulatedHost(this))];
        Groups = LiveGroups = _groups =
            [.. options.Settings.Select((own, i) => new SimulatedGroup(this, i, own, options.Workload(), options.PlacesGroups))];
        foreach (var group in _groups) (group.Workload as IHostedWorkload)?.Begin(group);
        Callers = [.. Enumerable.Range(0, options.Clients).Select(i => new Caller(this, i))];
        Network.Connect(_groups[0].Machines.Count);
        _failures = new Listener(System, "failures", OnLogged);
        System.EventStream.Subscribe(_failures, typeof(Error));
    }

    public WorldOptions Options { get; }

    public EventLoop Loop => _system.Loop;

    public ExtendedActorSystem System => _system.System;

    public SimulatedNetwork Network { get; }

    /// <summary>The hosts; each has a node of every group.</summary>
    public IReadOnlyList<SimulatedHost> Hosts { get; }

    /// <summary>The groups of the workload.</summary>
    public IReadOnlyList<SimulatedGroup> Groups { get; }

    /// <summary>Those and all that were added, by their numbers.</summary>
    public IReadOnlyList<SimulatedGroup> AllGroups => _groups;

    /// <summary>The groups that were not dropped, a system group first.</summary>
    public IReadOnlyList<SimulatedGroup> LiveGroups { get; private set; }

    /// <summary>Crashes processes after steps of protocols; null if the run has no catalogue.</summary>
    public StepCrashes? Crashes { get; set; }

    public IReadOnlyList<Caller> Callers { get; }

    /// <summary>The aimed faults that wait; null until there is one.</summary>
    public Ambush? Ambush { get; set; }

    /// <summary>Whether callers continue to work.</summary>
    public bool IsLoaded { get; set; } = true;

    /// <summary>Returns the random number generator for a purpose.</summary>
    public SeededRandom Random(string stream) => new(_seed, stream);

    /// <summary>Adds a system group before the run begins, or a group of its catalogue at any time after that.</summary>
    public SimulatedGroup Add(IReadOnlyList<RaftSettings> settings, Workload workload, bool isOfCatalog)
    {
        var group = new SimulatedGroup(this, _groups.Length, settings, workload, isOfCatalog);
        _groups = [.. _groups, group];
        LiveGroups = isOfCatalog ? [.. LiveGroups, group] : [group, .. LiveGroups];
        if (!isOfCatalog) return group;
        foreach (var node in group.Nodes.Where(node => node.Host.Process is not null)) node.StartIn(node.Host.Process!, "start");
        foreach (var client in group.Clients) client.Start();
        new LeaderWork(group).Begin();
        return group;
    }

    /// <summary>The checks go on observing the group, but it gets no more requests and need not recover.</summary>
    public void Drop(SimulatedGroup group) => LiveGroups = [.. LiveGroups.Where(other => other != group)];

    public void OnFault(Fault fault)
    {
        foreach (var group in _groups) group.Observer.OnFault(fault);
    }

    public string NewProcessName(string machine, out int number)
    {
        number = ++_processes;
        return $"{machine}-{Loop.NextProcess()}";
    }

    /// <summary>Whether another operation may begin.</summary>
    public bool MayInvoke() => _operationsLeft-- > 0;

    /// <summary>Allows this many more operations.</summary>
    public void AllowOperations(int count) => _operationsLeft = Math.Max(_operationsLeft, count);

    /// <summary>Runs until a point in virtual time.</summary>
    public void RunUntil(TimeSpan moment)
    {
        while (Loop.Now < moment && Loop.StepUntil(moment)) StopAtViolation();
    }

    /// <summary>Runs until the condition holds.</summary>
    /// <returns>False if it does not hold in time.</returns>
    public bool RunUntil(TimeSpan moment, Func<bool> condition)
    {
        while (!condition())
        {
            if (Loop.Now >= moment || !Loop.StepUntil(moment)) return condition();
            StopAtViolation();
        }

        return true;
    }

    public void Dispose()
    {
        System.EventStream.Unsubscribe(_failures);
        _system.Return();
        foreach (var node in _groups.SelectMany(group => group.Machines).OfType<NodeMachine>()) node.Dispose();
        foreach (var hosted in _groups.Select(group => group.Workload).OfType<IHostedWorkload>()) hosted.End();
    }

    private void StopAtViolation()
    {
        foreach (var group in _groups)
        {
            if (group.Observer.Violation is { } violation) throw new ViolationException(violation, group.Observer.Cause);
        }
    }

    private void OnLogged(object message)
    {
        if (message is not Error error) return;
        var machine = Loop.Current is HostProcess host
            ? host.NodeAt(error.LogSource)
            : (Loop.Current as NetworkedProcess)?.Machines[0];
        AllGroups[machine?.GroupNumber ?? 0].Observer.OnError(machine, error);
    }
}
