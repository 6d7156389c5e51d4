using Raft.Actors.Clients;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Leasing;

/// <summary>
/// A service in the process of a node, whose clock, pauses and death it shares. It takes locks until the clients stop.
/// </summary>
/// <param name="group">The group of the store.</param>
/// <param name="process">The process.</param>
/// <param name="name">Names its random numbers.</param>
internal abstract class LockService(SimulatedGroup group, HostProcess process, string name)
{
    private bool _hasEnded;

    public bool IsRunning => !_hasEnded && !Process.IsDead;

    protected SimulatedGroup Group { get; } = group;

    protected HostProcess Process { get; } = process;

    protected SeededRandom Random { get; } = group.Random($"{name} of process {process.Number}");

    protected KeyValueClient Client { get; } = new(process.ClientOf(group));

    protected ProcessTime Time { get; } = new(process, group.Loop);

    public void Start() => Process.Tasks.Post(() => _ = RunAsync());

    /// <summary>Takes locks for a while, and returns whether to do so again.</summary>
    protected abstract Task<bool> RunOnceAsync();

    protected Task PauseAsync(int maxSeconds) =>
        Process.Tasks.PauseAsync(Random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(maxSeconds)));

    private async Task RunAsync()
    {
        while (Group.World.IsLoaded)
        {
            if (!await RunOnceAsync().ConfigureAwait(false)) break;
        }

        _hasEnded = true;
    }
}
