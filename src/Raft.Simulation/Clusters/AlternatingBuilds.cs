using Raft.Simulation.Engine;

namespace Raft.Simulation.Clusters;

/// <summary>Restarts one process after another with either of two builds. When the faults end, all get the final one.</summary>
internal sealed class AlternatingBuilds
{
    private const string Why = "deployment of another build";

    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan LongestRestart = TimeSpan.FromMilliseconds(500);

    private readonly SimulatedWorld _world;
    private readonly SeededRandom _random;
    private readonly Dictionary<HostProcess, bool> _isFinal = [];
    private bool _alternates;

    public AlternatingBuilds(SimulatedWorld world, SeededRandom random)
    {
        (_world, _random) = (world, random);

        // Each change of the build makes the library pass over all actors, which would hide what it has missed otherwise.
        _alternates = !world.Options.IsWithoutFaults && _random.Chance(0.6);
        Continue();
    }

    public bool IsFinal(HostProcess process) => _isFinal.TryGetValue(process, out var isFinal)
        ? isFinal
        : _isFinal[process] = !(_alternates && _random.Chance(0.5));

    public void OnFaultsEnded()
    {
        _alternates = false;
        foreach (var host in _world.Hosts.Where(host => host.Process is { } own && !IsFinal(own))) host.Crash(Why);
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
