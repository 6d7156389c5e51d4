using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Raft.Actors.Configuration;
using Raft.Actors.Delivery;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Broadcasts;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Clients.Stateless;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Workers;
using Raft.Simulation.Clusters;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Handlers;

/// <summary>Gives the real <see cref="ActorRuntime"/> a simulated process: its clock, its steps and its services.</summary>
internal sealed class ActorProcess : IActorEnvironment, ICallSender, IWorkerSimulation, IDisposable
{
    private readonly SimulatedWorld _world;
    private readonly ActorWorkload _workload;
    private readonly SimulatedRunner _runner;
    private readonly TimeSpan _began;
    private readonly Dictionary<int, DeliverEffects> _deliveries = [];
    private CallMeter? _meter;

    public ActorProcess(SimulatedWorld world, HostProcess process, ActorWorkload workload, HandlerWaits waits)
    {
        (_world, Process, _workload, _began) = (world, process, workload, world.Loop.Now);
        _runner = new SimulatedRunner(process, world.Random($"handlers of process {process.Number}"), waits);
        Services = ServicesOf(services => workload.AddServices(
            services.AddSingleton<TimeProvider>(new VirtualTime(_runner, world.System.Scheduler))
                .AddSingleton<IActorClient>(_ => Client),
            process));
        Actors = workload.ActorsOf(process);
        Runtime = new ActorRuntime(Actors, this, workload.GroupsOf(this));
    }

    public HostProcess Process { get; }

    public NamedActors Actors { get; }

    public ActorRuntime Runtime { get; }

    public ActorClient Client => Runtime.Client;

    /// <summary>The settings of the process's replica of the first group.</summary>
    public RaftSettings Settings => Process.Host.Nodes[0].Settings;

    public IServiceProvider Services { get; }

    public TimeSpan Now => _world.Loop.Now;

    public TimeSpan Uptime => Now - _began;

    public DateTimeOffset UtcNow => _world.System.Scheduler.Now;

    /// <summary>A simulated process is killed, and nothing in it runs again.</summary>
    public CancellationToken Stopping => CancellationToken.None;

    public CallMeter Meter => Client.Meter;

    StatelessWorkers? ICallSender.Workers => Client.Workers;

    public IHandlerRunner Runner => _runner;

    public InboxMeter Inboxes { get; } = new();

    public WorkflowMeter Workflows { get; } = new();

    /// <summary>Returns silent loggers and further services. As in a killed process, nobody disposes of them.</summary>
    public static IServiceProvider ServicesOf(Action<IServiceCollection> add)
    {
        var services = new ServiceCollection()
            .AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance)
            .AddSingleton(typeof(ILogger<>), typeof(Logger<>));
        add(services);
        return services.BuildServiceProvider();
    }

    /// <summary>Returns how the process delivers the effects of a group; null until its runtime has begun that.</summary>
    public DeliverEffects? DeliveryOf(int group) => _deliveries.GetValueOrDefault(group);

    /// <summary>Makes the process's replica of a group deliver effects, now or whenever it starts.</summary>
    public void Deliver(int group, DeliverEffects effects)
    {
        _deliveries[group] = effects;
        if (Process.Host.Nodes[group] is SimulatedNode { Changes: not null } replica) replica.Group.Effects!.DeliverFrom(replica);
    }

    public async Task PauseAsync(TimeSpan time, CancellationToken cancellationToken)
    {
        await Process.Tasks.PauseAsync(time).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
    }

    public Task WaitAsync(Task task) => task.IsCompleted ? task : Process.Tasks.WhenAsync(() => task.IsCompleted);

    public void Run(Func<Task> work) => _runner.Resume(() => _ = ObserveAsync(work));

    public void Resume(Action action) => _runner.Resume(action);

    public Action BeginPause() => _runner.BeginPause();

    public void Stop(string why) => _workload.OnProblem($"{Settings.NodeId} stops: {why}");

    public void OnHandlerFailed(Exception failure, string actor) => _workload.OnFailure(failure, actor);

    public void OnProjectionFailed(Exception failure, string projection) => _workload.OnFailure(failure, projection);

    public void OnLateWork(Exception late, string group) => _workload.OnFailure(late, group);

    /// <summary>The simulation must know that a handler waits for a call, and not for something outside it.</summary>
    public ICallSender CallsOfHandlers(ActorClient client) => this;

    public void Publish(CallMeter calls, ActorWatches watches, Func<ActivityQuestion, Task<ProcessActivity>> activity) =>
        _meter = calls;

    public BroadcastPort OpenBroadcasts(IRaftCodec codec, ActorFilters filters) =>
        new(_workload.Broadcasts.Hub, codec, filters) { WaitAsync = WaitAsync, OnFailure = OnHandlerFailed };

    /// <summary>No simulated operator asks, and an answer would come through the thread pool.</summary>
    public IEnumerable<Task<ProcessActivity?>> AskActivity(ActivityQuestion question, CancellationToken cancellationToken) => [];

    public Task<IReadOnlyList<ProcessCalls>> AskProcessesAsync(CancellationToken cancellationToken) =>
        _workload.AskProcessesAsync(this);

    /// <summary>No handler ends a simulated process.</summary>
    public IReadOnlyList<LeftAttempt> OpenMarker(RaftSettings settings) => [];

    /// <summary><see cref="ReplicaComparison"/> fails a run in which replicas differ.</summary>
    public void KeepReplaced(int group, IReadOnlyList<(string Key, ActorRecord Record)> copies)
    {
    }

    public async Task<Outcome> SendAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken stop, LocalSender? local = null)
    {
        var endWait = _runner.Waits.Begin();
        try
        {
            return await ((ICallSender)Client).SendAsync(call, key, consistency, stop, local).ConfigureAwait(false);
        }
        finally
        {
            endWait();
        }
    }

    public Task<ActorWaits> GetWaitsAsync(string key) => Client.GetWaitsAsync(key);

    public ValueTask<IKindStates> StatesOfAsync(Type actor, Type state, CancellationToken cancellationToken) =>
        Client.OfHandlers.StatesOfAsync(actor, state, cancellationToken);

    public void Dispose() => _meter?.Dispose();

    private async Task ObserveAsync(Func<Task> work)
    {
        try
        {
            await work().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // It ends the run.
            _world.Groups[0].Observer.Found(new Violation(
                "no uncaught exception", "docs/design/groups.md", "faults end no work of a process", $"{Settings.NodeId}: {e}"));
        }
    }
}
