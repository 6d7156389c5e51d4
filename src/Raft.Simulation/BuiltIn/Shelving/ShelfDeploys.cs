using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Shelving;

/// <summary>Restarts one process after another with any build. When the faults end, all get the one with rows.</summary>
internal sealed class ShelfDeploys
{
    private const string Why = "deployment of another build";

    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan LongestRestart = TimeSpan.FromMilliseconds(500);

    private readonly SimulatedWorld _world;
    private readonly SeededRandom _random;
    private readonly Dictionary<HostProcess, ShelfBuild> _running = [];
    private bool _alternates;

    public ShelfDeploys(SimulatedWorld world)
    {
        (_world, _random) = (world, world.Random("deploys of shelves"));

        // Each change of the build makes the projection pass over all actors, which would hide what its feed has missed.
        _alternates = !world.Options.IsWithoutFaults && _random.Chance(0.6);
        Continue();
    }

    public ShelfBuild Of(HostProcess process) => _running.GetValueOrDefault(process)
        ?? (_running[process] = _alternates && _random.Chance(0.5) ? ShelfBuild.Plain : ShelfBuild.Rows);

    public void OnFaultsEnded()
    {
        _alternates = false;
        foreach (var host in _world.Hosts.Where(host => host.Process is { } own && Of(own) != ShelfBuild.Rows)) host.Crash(Why);
    }

    private void Continue() => _world.Loop.Schedule(_random.Between(LongestRestart, LongestPause), () =>
    {
        if (!_alternates) return;
        Continue();
        if (_world.Hosts[_random.Next(_world.Hosts.Count)] is not { Process: not null } host) return;
        host.Crash(Why);
        _world.Loop.Schedule(_random.Between(TimeSpan.Zero, LongestRestart), () => host.Start(Why));
    });
}
