using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Handlers;

/// <summary>Runs the handlers of a process in steps of that process, each after a delay that the seed determines.</summary>
/// <param name="process">The process.</param>
/// <param name="random">Draws the delays.</param>
/// <param name="waits">Learns what handlers wait for.</param>
internal sealed class SimulatedRunner(HostProcess process, SeededRandom random, HandlerWaits waits) : IHandlerRunner
{
    private const double Delayed = 0.5;

    /// <summary>Long enough for an entry to commit, or for a term to end, while a handler runs.</summary>
    private static readonly TimeSpan LongestDelay = TimeSpan.FromMilliseconds(8);

    public HandlerWaits Waits => waits;

    /// <summary>The calls within a transaction are not seen here.</summary>
    public void Run(HandlerJob job)
    {
        var run = new HandlerRun(
            this,
            () => $"{job.Call.Kind}.{job.Handler.Signature}",
            _ => !job.IsEnded && job is not ActorJob { Transaction: not null });
        Resume(() => run.Start(() => job.Run()));
    }

    public void Start(string name, Action<Exception> onFailure, Func<Task> work)
    {
        Task? running = null;
        var run = new HandlerRun(this, () => name, step => !step.HasUsedClient && running is not { IsCompleted: true });
        Resume(() => run.Start(() => running = work()));
    }

    public void Resume(Action action)
    {
        if (process.IsDead || !waits.IsOwnThread) return;
        if (random.Chance(Delayed)) process.Tasks.Post(random.Between(TimeSpan.Zero, LongestDelay), action);
        else process.Tasks.Post(action);
    }

    public Action BeginPause() => waits.Begin();

    /// <summary>Runs an action after a time on the clock of the process.</summary>
    public void Schedule(TimeSpan delay, Action action)
    {
        if (!process.IsDead) process.Tasks.Post(delay, action);
    }
}
