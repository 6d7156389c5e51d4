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

    public ClerkDeploys(SimulatedWorld world)
    {
        (_world, _random) = (world, world.Random("deploys of clerks"));
        if (world.Options.IsWithoutFaults || !_random.Chance(Deploying)) return;
        foreach (var node in world.Groups[0].Nodes) _installed[node.Host] = ClerkBuild.First;
        ContinueSoon();
    }

    public ClerkBuild Of(HostProcess process) =>
        _running.GetValueOrDefault(process) ?? (_running[process] = InstalledOn(process.Host));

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

    private void ContinueSoon() => _world.Loop.Schedule(_random.Between(LongestRestart, LongestPause), Continue);

    private void Continue()
    {
        const string Why = "deployment of another build";
        if (_hasEnded) return;
        ContinueSoon();
        SimulatedHost[] hosts = [.. _world.Hosts.Where(host => InstalledOn(host) != _wanted)];
        if (hosts.Length == 0)
        {
            _wanted = _wanted == ClerkBuild.Second ? ClerkBuild.First : ClerkBuild.Second;
            return;
        }

        var next = hosts[_random.Next(hosts.Length)];
        _installed[next] = _wanted;
        if (next.Process is null) return;
        next.Crash(Why);
        _world.Loop.Schedule(_random.Between(TimeSpan.Zero, LongestRestart), () => next.Start(Why));
    }
}
