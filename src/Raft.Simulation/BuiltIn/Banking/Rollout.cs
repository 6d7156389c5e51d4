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
    /// <summary>The first program on release 0.2, which does not decide and has no placement.</summary>
    Earlier,

    /// <summary>The first program as on release 0.3, which reports no format and so has no inboxes.</summary>
    Previous,

    /// <summary>The first program on this release.</summary>
    Upgraded,

    /// <summary>The changed program on this release.</summary>
    Changed,
}

/// <summary>
/// The operator of a run. In some runs the members begin with an earlier release and are upgraded one by one. When each has
/// a snapshot after the version upgrade, they get the changed program in the same way.
/// </summary>
internal sealed class Rollout
{
    private const double FromEarlier = 0.3;
    private const double FromPrevious = 0.3;

    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestRestart = TimeSpan.FromMilliseconds(500);

    private readonly SimulatedWorld _world;
    private readonly SeededRandom _random;
    private readonly Dictionary<SimulatedHost, Deployment> _installed = [];
    private readonly Dictionary<HostProcess, Deployment> _running = [];

    /// <summary>For each group, the index of its version upgrade; zero before it, and null before its first command.</summary>
    private readonly LogIndex?[] _upgrades;
    private readonly Deployment _first;
    private readonly bool _skipsPrevious;
    private bool _hasEnded;

    public Rollout(SimulatedWorld world)
    {
        (_world, _random, _upgrades) = (world, world.Random("rollout"), new LogIndex?[world.Groups.Count]);
        var first = world.Groups[0];
        Rule = new WorkloadRule("all members read what is written", first);
        _first = world.Options.IsWithoutFaults || first.Settings.BootstrapExpect > 0 ? Deployment.Changed
            : _random.Chance(FromEarlier) ? (first.IsOfCatalog ? Deployment.Previous : Deployment.Earlier)
            : _random.Chance(FromPrevious) ? Deployment.Previous
            : Deployment.Changed;
        _skipsPrevious = _random.Chance(0.5);
        foreach (var node in first.Nodes)
        {
            var isMember = first.Settings.Members.Any(member => member.Id == node.View.Id);
            _installed[node.Host] = isMember ? _first : OfOthers;
        }

        if (_first != Deployment.Changed) world.Loop.Schedule(_random.Between(LongestPause, 2 * LongestPause), Continue);
    }

    public WorkloadRule Rule { get; }

    /// <summary>Whether all groups decide, so that clients may use what is new.</summary>
    public bool LogsDecisions => _first != Deployment.Earlier || _upgrades.All(index => index > LogIndex.Zero);

    /// <summary>What a process gets that is no member at the start.</summary>
    private Deployment OfOthers => _first == Deployment.Changed ? _first : Deployment.Upgraded;

    /// <summary>
    /// Returns what a process runs. One that has entries from before the version upgrade and no later snapshot keeps the first
    /// program: a replay runs their handlers.
    /// </summary>
    public Deployment Of(HostProcess process)
    {
        if (_running.TryGetValue(process, out var running)) return running;
        var installed = _installed.GetValueOrDefault(process.Host, OfOthers);
        var replays = (_first, installed) == (Deployment.Earlier, Deployment.Changed) && process.Host.Nodes.Cast<SimulatedNode>()
            .Any(node => node.View.Disk.Log.LastIndex > LogIndex.Zero && !HasSnapshot(node));
        return _running[process] = replays ? Deployment.Upgraded : installed;
    }

    /// <summary>The first node has applied a command.</summary>
    public void OnCommitted(SimulatedGroup group, LogIndex index, bool logsDecisions)
    {
        if (_upgrades[group.Number] > LogIndex.Zero) return;
        _upgrades[group.Number] = logsDecisions ? index : LogIndex.Zero;
        if (logsDecisions && _first != Deployment.Changed) Rule.Holds(true);
    }

    /// <summary>
    /// A node of an earlier release would halt. That is right only if it was removed at some time, or if a planner has added it
    /// and it has no vote.
    /// </summary>
    public void OnUnreadable(NodeMachine node, string what)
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

    private bool HasSnapshot(SimulatedNode node) =>
        _upgrades[node.GroupNumber] is { Value: > 0 } index && node.View.Disk.SnapshotIndex >= index;

    private void Continue()
    {
        if (_hasEnded) return;
        var oldest = _installed.Values.Min();
        var mayGoOn = oldest < Deployment.Upgraded || _first != Deployment.Earlier
            ? _upgrades.All(index => index is not null)
            : _world.Groups.All(group => group.Members.All(HasSnapshot));
        if (oldest == Deployment.Changed) return;
        SimulatedHost[] hosts = [.. _world.Hosts.Where(host => _installed[host] == oldest)];

        // The last process waits for the end of the faults, so that replicas of upgraded groups are moved to it.
        if (_world.Options.PlacesGroups && oldest == Deployment.Previous && hosts.Length == 1) return;
        var next = oldest == Deployment.Earlier && _skipsPrevious ? Deployment.Upgraded : oldest + 1;
        if (mayGoOn) Deploy(hosts[_random.Next(hosts.Length)], next);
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
