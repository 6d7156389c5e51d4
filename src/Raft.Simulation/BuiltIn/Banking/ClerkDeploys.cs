using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Banking;

/// <summary>
/// In some runs, rolls the builds of the clerks out and back, one process at a time. When the faults end, all get the second one.
/// </summary>
internal sealed class ClerkDeploys
{
    private const double Deploying = 0.4;
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan LongestRestart = TimeSpan.FromMilliseconds(500);

    private readonly SimulatedWorld _world;
    private readonly SeededRandom _random;
    private readonly Dictionary<SimulatedHost, ClerkBuild> _installed = [];
    private readonly Dictionary<HostProcess, ClerkBuild> _running = [];
    private ClerkBuild _wanted = ClerkBuild.Second;
    private bool _hasEnded;
    private bool _hasRolledBack;

    public ClerkDeploys(SimulatedWorld world)
    {
        (_world, _random) = (world, world.Random("deploys of clerks"));
        if (world.Options.IsWithoutFaults || !_random.Chance(Deploying)) return;
        foreach (var node in world.Groups[0].Nodes) _installed[node.Host] = ClerkBuild.First;
        ContinueSoon();
    }

    /// <summary>Says whether the shapes of all clerks are recorded. Only then is a faulty build harmless.</summary>
    public required Func<bool> HasShapes { get; init; }

    public ClerkBuild Of(HostProcess process) =>
        _running.GetValueOrDefault(process) ?? (_running[process] = InstalledOn(process.Host));

    /// <summary>
    /// A parcel is handled so soon that it would hardly ever meet another build. So once in a run, all processes are rolled
    /// back while one is under way.
    /// </summary>
    public void OnParcelSent()
    {
        if (_hasRolledBack || _installed.Count == 0 || !_world.Hosts.Any(LeadsWithSecondBuild)) return;
        _hasRolledBack = true;
        _world.Loop.Schedule(TimeSpan.Zero, () =>
        {
            if (_hasEnded) return;
            _wanted = EarlierOrFaulty();
            foreach (var host in Outdated()) Deploy(host);
        });
    }

    public void OnFaultsEnded()
    {
        _hasEnded = true;
        foreach (var host in _world.Hosts.Where(host => InstalledOn(host) != ClerkBuild.Second))
        {
            _installed[host] = ClerkBuild.Second;
            host.Crash("deployment of the last build");
        }
    }

    private ClerkBuild InstalledOn(SimulatedHost host) => _installed.GetValueOrDefault(host, ClerkBuild.Second);

    private ClerkBuild EarlierOrFaulty() => HasShapes() && _random.Chance(0.5) ? ClerkBuild.Faulty : ClerkBuild.First;

    private void ContinueSoon() => _world.Loop.Schedule(_random.Between(LongestRestart, LongestPause), Continue);

    private bool LeadsWithSecondBuild(SimulatedHost host) => host.Process is { } process && Of(process) == ClerkBuild.Second
        && host.Nodes.Cast<SimulatedNode>().Any(node => node.View.State.Role == RaftRole.Leader);

    private SimulatedHost[] Outdated() => [.. _world.Hosts.Where(host => InstalledOn(host) != _wanted)];

    private void Continue()
    {
        if (_hasEnded) return;
        ContinueSoon();
        if (Outdated() is { Length: > 0 } hosts) Deploy(hosts[_random.Next(hosts.Length)]);
        else _wanted = _wanted == ClerkBuild.Second ? EarlierOrFaulty() : ClerkBuild.Second;
    }

    private void Deploy(SimulatedHost host)
    {
        const string Why = "deployment of another build";
        _installed[host] = _wanted;
        if (host.Process is null) return;
        host.Crash(Why);
        _world.Loop.Schedule(_random.Between(TimeSpan.Zero, LongestRestart), () => host.Start(Why));
    }
}
