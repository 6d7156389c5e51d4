using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Banking;

/// <summary>What a process runs.</summary>
internal enum Deployment
{
    /// <summary>The first program on a release that reports no format, and so has no inboxes.</summary>
    Previous,

    /// <summary>The first program on this release.</summary>
    Upgraded,

    /// <summary>The changed program on this release.</summary>
    Changed,
}

/// <summary>
/// The operator of a run. In some runs the members begin with an earlier format and are upgraded one by one. Then they get the
/// changed program in the same way.
/// </summary>
internal sealed class Rollout
{
    private const double FromPrevious = 0.5;

    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestRestart = TimeSpan.FromMilliseconds(500);

    private readonly SimulatedWorld _world;
    private readonly SeededRandom _random;
    private readonly Dictionary<SimulatedHost, Deployment> _installed = [];
    private readonly Dictionary<HostProcess, Deployment> _running = [];

    private readonly HashSet<int> _begun = [];
    private readonly Deployment _first;
    private bool _hasEnded;

    public Rollout(SimulatedWorld world)
    {
        (_world, _random) = (world, world.Random("rollout"));
        var first = world.Groups[0];
        Rule = new WorkloadRule("all members read what is written", first);
        _first = world.Options.IsWithoutFaults || first.Settings.BootstrapExpect > 0 ? Deployment.Changed
            : _random.Chance(FromPrevious) ? Deployment.Previous
            : Deployment.Changed;
        foreach (var node in first.Nodes)
        {
            var isMember = first.Settings.Members.Any(member => member.Id == node.View.Id);
            _installed[node.Host] = isMember ? _first : OfOthers;
        }

        if (_first != Deployment.Changed) world.Loop.Schedule(_random.Between(LongestPause, 2 * LongestPause), Continue);
    }

    public WorkloadRule Rule { get; }

    /// <summary>What a process gets that is no member at the start.</summary>
    private Deployment OfOthers => _first == Deployment.Changed ? _first : Deployment.Upgraded;

    /// <summary>Returns what a process runs.</summary>
    public Deployment Of(HostProcess process) => _running.TryGetValue(process, out var running)
        ? running
        : _running[process] = _installed.GetValueOrDefault(process.Host, OfOthers);

    /// <summary>The first node has applied a command.</summary>
    public void OnCommitted(SimulatedGroup group)
    {
        if (_begun.Add(group.Number) && _first != Deployment.Changed) Rule.Holds(true);
    }

    /// <summary>
    /// A node of an earlier release would halt. That is right only if it was removed at some time, or if a planner has added it
    /// and it has no vote.
    /// </summary>
    private void OnUnreadable(NodeMachine node, string what)
    {
        var log = node.Group.Nodes.MaxBy(other => other.View.State.CommitIndex)!.View.Log;
        var wasRemoved = log.Range(log.FirstIndex, log.LastIndex).Any(entry =>
            entry.Kind == EntryKind.Configuration && !MembersCodec.Decode(entry.Command)!.Contains(node.Settings.NodeId));
        var mayHalt = node.Group.IsOfCatalog ? !node.Group.Committed.Members!.IsVoter(node.Settings.NodeId) : wasRemoved;
        if (!Rule.Holds(mayHalt))
            Rule.Violated($"the member {node} runs an earlier release", $"it gets {what}, and halts");
    }

    /// <summary>A node has applied an entry.</summary>
    public void OnApplied(NodeMachine node, ActorStateMachine machine)
    {
        if (machine.Format > machine.LatestFormat) OnUnreadable(node, $"the format {machine.Format}");
        if (machine.Format < Formats.Inboxes && !Rule.Holds(!machine.Inboxes.Counts.Any()))
            Rule.Violated($"{node} may have members that know no inboxes", "it has a message in one");
    }

    /// <summary>Upgrades the remaining processes at once.</summary>
    public void OnFaultsEnded()
    {
        _hasEnded = true;
        foreach (var host in _world.Hosts.Where(host => _installed[host] < Deployment.Upgraded))
        {
            _installed[host] = Deployment.Upgraded;
            host.Crash("upgrade");
        }
    }

    private void Continue()
    {
        if (_hasEnded) return;
        var oldest = _installed.Values.Min();
        if (oldest == Deployment.Changed) return;
        SimulatedHost[] hosts = [.. _world.Hosts.Where(host => _installed[host] == oldest)];

        // The last process waits for the end of the faults, so that replicas of upgraded groups are moved to it.
        if (_world.Options.PlacesGroups && oldest == Deployment.Previous && hosts.Length == 1) return;
        if (_begun.Count == _world.Groups.Count) Deploy(hosts[_random.Next(hosts.Length)], oldest + 1);
        _world.Loop.Schedule(_random.Between(LongestRestart, LongestPause), Continue);
    }

    /// <summary>A host that a fault keeps down gets it when that ends.</summary>
    private void Deploy(SimulatedHost host, Deployment deployment)
    {
        _installed[host] = deployment;
        if (host.Process is null) return;
        var why = deployment < Deployment.Changed ? "upgrade" : "deployment of a changed rule";
        host.Crash(why);
        _world.Loop.Schedule(_random.Between(TimeSpan.Zero, LongestRestart), () => host.Start(why));
    }
}
