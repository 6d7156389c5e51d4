using Microsoft.Extensions.Logging;
using Raft.Actors.Configuration;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Clients.Stateless;

/// <summary>What a process, or a simulation, provides for stateless workers. Thread-safe.</summary>
internal sealed record WorkerHost
{
    /// <summary>For their constructors.</summary>
    public required IServiceProvider Services { get; init; }

    /// <summary>Returns <see cref="StatelessWorker.Actors"/>.</summary>
    public required Func<IActorClient> Actors { get; init; }

    public required IRaftCodec Codec { get; init; }

    public required ActorFilters Filters { get; init; }

    public required CallMeter Meter { get; init; }

    public required TimeSpan TimeLimit { get; init; }

    public required Debugging Debugging { get; init; }

    public required Func<TimeSpan, CancellationToken, Task> Pause { get; init; }

    /// <summary>Null in a real process.</summary>
    public IWorkerSimulation? Simulation { get; init; }

    public ILogger Log => field ??= ActorLog.Of(Services);

    /// <summary>Runs something that may continue in the user's code, and must not throw, away from the calling code.</summary>
    public void Resume(Action action)
    {
#pragma warning disable RS0030 // A simulation does not get here.
        if (Simulation is null) ThreadPool.UnsafeQueueUserWorkItem(static work => work(), action, preferLocal: false);
#pragma warning restore RS0030
        else Simulation.Resume(action);
    }

    public void OnFailure(Exception failure, string worker)
    {
        if (Simulation is null) ActorLog.WorkerFailed(Log, failure, worker);
        else Simulation.OnHandlerFailed(failure, worker);
    }

    public void End(WorkerInstance instance) => Resume(() => _ = instance.EndAsync(OnFailure));
}

/// <summary>Keeps stateless workers on the thread of a simulation.</summary>
internal interface IWorkerSimulation
{
    /// <summary>Runs an action in a later step.</summary>
    void Resume(Action action);

    /// <summary>The calling code waits for a worker that others are using.</summary>
    /// <returns>Ends the wait.</returns>
    Action BeginPause();

    void OnHandlerFailed(Exception failure, string actor);
}
