using Raft.Actors.Configuration;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Workers;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>What <see cref="ActorRuntime"/> needs of its process, which is an ActorSystem or a simulation. Thread-safe.</summary>
internal interface IActorEnvironment : ICallerEnvironment
{
    /// <summary>Is cancelled when the process ends.</summary>
    CancellationToken Stopping { get; }

    DateTimeOffset UtcNow { get; }

    /// <summary>Null unless the application has a clock of its own. That of a simulation is its scheduler's.</summary>
    ServiceClock? Clock => null;

    /// <summary>Runs the handlers of all groups.</summary>
    IHandlerRunner Runner { get; }

    /// <summary>Measures the failed messages in the process's replicas.</summary>
    InboxMeter Inboxes { get; }

    /// <summary>Measures the paused workflows there.</summary>
    WorkflowMeter Workflows { get; }

    /// <summary>Waits for a task that would continue in the thread pool, which a simulation must stay out of.</summary>
    Task WaitAsync(Task task);

    /// <summary>Runs work in the background, and reports its failure.</summary>
    void Run(Func<Task> work);

    /// <summary>Ends the process, because its options don't fit the service's data.</summary>
    /// <param name="why">A sentence for the operator.</param>
    void Stop(string why);

    /// <summary>A handler of an actor has thrown.</summary>
    void OnHandlerFailed(Exception failure, string actor);

    /// <summary>A projection has thrown, or a state can't be read for it.</summary>
    void OnProjectionFailed(Exception failure, string projection);

    /// <summary>Work has outlived its handler, and has used the actor.</summary>
    void OnLateWork(Exception late, string group);

    /// <summary>Returns what sends the calls of handlers through the process's client.</summary>
    ICallSender CallsOfHandlers(ActorClient client);

    /// <summary>Shows the process's calls and handlers to metrics and to the other processes, until it ends.</summary>
    void Publish(CallMeter calls, ActorWatches watches, Func<ActivityQuestion, Task<ProcessActivity>> activity);

    /// <summary>Returns what the processes that answer in time have published.</summary>
    Task<IReadOnlyList<ProcessCalls>> AskProcessesAsync(CancellationToken cancellationToken);

    /// <inheritdoc cref="Inspection.AskActivity"/>
    IEnumerable<Task<ProcessActivity?>> AskActivity(ActivityQuestion question, CancellationToken cancellationToken);

    /// <summary>Begins to mark running handlers in files, and returns the marks that earlier processes have left.</summary>
    IReadOnlyList<LeftAttempt> OpenMarker(RaftSettings settings);

    /// <summary>Saves the copies of actors that this process's replica of a group loses to the leader's.</summary>
    void KeepReplaced(int group, IReadOnlyList<(string Key, ActorRecord Record)> copies);
}
