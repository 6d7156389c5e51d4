using System.Buffers;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Backups;

/// <summary>
/// A new cluster that begins with snapshots, and runs until it has finished its open handlers and delivered its messages. All of
/// it runs on the calling thread, without faults, in a time of its own.
/// </summary>
internal sealed class RestoredService : SynchronizationContext, IStateMachineTurns, IHandlerRunner
{
    /// <summary>No price of the former cluster is this high.</summary>
    private const int FirstPrice = 1_000_000;

    /// <summary>Long enough for all handlers of an actor to exceed their time, one after the other.</summary>
    private static readonly TimeSpan RunTime = TimeSpan.FromMinutes(5);

    private readonly PriorityQueue<Work, (TimeSpan At, long Number)> _work = new();
    private readonly ActorCatalog _catalog;
    private readonly ActorClient _client;
    private readonly bool _hasLanes;

    /// <summary>The newest delivery of each lane.</summary>
    private readonly Dictionary<string, Task> _deliveries = [];
    private DateTimeOffset _began = DateTimeOffset.UnixEpoch;
    private long _posted;
    private bool _isRunning;

    private RestoredService(ActorCatalog catalog, int groups, RestoreOptions? options = null)
    {
        Cluster = options is { IsDrill: true } ? new ClusterId("restored").AsDrill() : new ClusterId("restored");
        var retry = new SlotRetryOptions(RunTime, () => Now, (time, _) => PauseAsync(time));
        var services = new ServiceCollection().AddSingleton<TimeProvider>(new Time(this)).AddSingleton(new Market(FirstPrice));
        options?.AddServices(services);
        (_client, var machines) = ActorRuntime.NewDetachedService(
            catalog, groups, services.BuildServiceProvider(), runner: this, Payer.TimeLimit,
            group => new RestoredClient(Groups![group], this), retry);
        (_catalog, _hasLanes) = (catalog, options is { HasLanes: true });
        Groups = [.. machines.Select((machine, number) => new RestoredGroup(machine, this, effect => Deliver(number, effect)))];
    }

    public RestoredGroup[] Groups { get; }

    public ClusterId Cluster { get; }

    public TimeSpan Now { get; private set; }

    public DateTimeOffset UtcNow => _began + Now;

    /// <summary>Restores the snapshots of a backup.</summary>
    public static RestoredService Of(
        ActorCatalog catalog, SimulatedWorld world, IReadOnlyList<ReadOnlyMemory<byte>> snapshots, RestoreOptions? options = null)
    {
        var service = new RestoredService(catalog, snapshots.Count, options);
        var outboxes = new List<(int Group, Effect Effect)>();
        foreach (var former in world.Groups)
        {
            var wrapped = new ObservedStateMachine(former, node: null, service.Groups[former.Number].Machine);
            new SnapshotReading((sessions, _) => outboxes.AddRange(sessions.Effects.Select(one => (former.Number, one))), wrapped)
                .Read(snapshots[former.Number], isLast: true);
        }

        if (options is not null)
        {
            service._began = new DateTimeOffset(service.Groups.Max(group => group.Machine.Store.Date), TimeSpan.Zero);
            options.OnRestored(service);
        }

        foreach (var (group, effect) in outboxes) service.Deliver(group, effect);
        return service.Start();
    }

    /// <summary>Restores the states of some state machines, without their outboxes.</summary>
    public static RestoredService Of(ActorCatalog catalog, IReadOnlyList<ActorStateMachine> machines)
    {
        var service = new RestoredService(catalog, machines.Count);
        foreach (var (machine, group) in machines.Zip(service.Groups))
        {
            var snapshot = new ArrayBufferWriter<byte>();
            ((IStateMachine)machine).TakeSnapshot(snapshot);
            var bytes = new ReadOnlySequence<byte>(snapshot.WrittenMemory);
            group.Machine.RestoreNext(ref bytes, isFirst: true, isLast: true);
        }

        return service.Start();
    }

    /// <summary>Sets the clock forward to a date, unless it is past that.</summary>
    public void AdvanceTo(DateTimeOffset date)
    {
        if (date > UtcNow) _began = date - Now;
    }

    /// <summary>Lets a caller use the service, which then runs until it has finished again.</summary>
    /// <returns>The caller's task.</returns>
    public Task Call(Func<IActorClient, Task> caller)
    {
        var calls = Task.CompletedTask;
        Reply(() => calls = caller(_client));
        Finish();
        return calls;
    }

    public void Post(Action action) => Schedule(TimeSpan.Zero, action);

    public override void Post(SendOrPostCallback d, object? state) => Post(() => d(state));

    public IDisposable Schedule(TimeSpan delay, Action action)
    {
        var work = new Work { Action = action };
        _work.Enqueue(work, (Now + delay, ++_posted));
        return work;
    }

    public void Run(HandlerJob job) => Post(() => job.Run());

    public void Resume(Action action) => Post(action);

    /// <summary>Runs all that is due by a time from now, unless the caller is a part of that.</summary>
    public void Settle(TimeSpan time = default)
    {
        if (_isRunning) return;
        var (outer, end) = (Current, Now + time);
        _isRunning = true;
        try
        {
            while (_work.TryPeek(out var work, out var due) && due.At <= end)
            {
                _work.Dequeue();
                Now = due.At;
                SetSynchronizationContext(this);
                work.Action?.Invoke();
            }
        }
        finally
        {
            _isRunning = false;
            SetSynchronizationContext(outer);
        }
    }

    /// <summary>Without a synchronization context, a client continues on this thread.</summary>
    public void Reply(Action reply) => Post(() => ProcessTasks.RunWithoutContext(reply));

    private RestoredService Start()
    {
        foreach (var group in Groups) group.Machine.BeginTerm(group);
        Finish();
        return this;
    }

    private void Finish()
    {
        Settle(RunTime);
        if (_deliveries.Values.FirstOrDefault(last => last.IsFaulted)?.Exception?.InnerException is { } failure)
            throw new InvalidOperationException($"A message failed after a restore: {failure.Message}", failure);
    }

    private Task PauseAsync(TimeSpan time)
    {
        var over = new TaskCompletionSource();
        Schedule(time, () => ProcessTasks.RunWithoutContext(over.SetResult));
        return over.Task;
    }

    /// <summary>The messages of a lane leave one after the other. Without lanes, all messages do.</summary>
    private void Deliver(int group, Effect effect)
    {
        if (Cluster.IsDrill()) return;
        var lane = _hasLanes ? Lanes.InOutbox(effect)?.Name ?? "" : "";
        var previous = _deliveries.GetValueOrDefault(lane, Task.CompletedTask);
        _deliveries[lane] = _hasLanes
            ? Groups[group].CountDuringAsync(effect, () => DeliverAsync(previous, group, effect))
            : DeliverAsync(previous, group, effect);
    }

    private async Task DeliverAsync(Task previous, int group, Effect effect)
    {
        await PauseAsync(TimeSpan.Zero).ConfigureAwait(false);
        await previous.ConfigureAwait(false);
        if (_catalog.CommandOf(group, effect with { Cluster = Groups[group].Cluster }) is { } command)
            await _client.SendAsync(command, CancellationToken.None).ConfigureAwait(false);
    }

    private sealed class Work : IDisposable
    {
        public Action? Action { get; set; }

        public void Dispose() => Action = null;
    }

    /// <summary>Has the timers of <c>Task.Delay</c>.</summary>
    private sealed class Time(RestoredService service) : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            new Timer(service.Schedule(dueTime, () => callback(state)));
    }

    private sealed class Timer(IDisposable scheduled) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => false;

        public void Dispose() => scheduled.Dispose();

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}

/// <summary>What a workload adds to a restore. The service's date then goes on from that of the backup.</summary>
/// <param name="AddServices">Adds the services of its actors.</param>
/// <param name="OnRestored">Sees the states of the backup, before anything runs.</param>
/// <param name="IsDrill">Whether it is a drill, which delivers no effects.</param>
internal sealed record RestoreOptions(Action<IServiceCollection> AddServices, Action<RestoredService> OnRestored, bool IsDrill)
{
    /// <summary>Whether lanes deliver side by side, and an awaited command waits for the messages of its lane.</summary>
    public bool HasLanes { get; init; }
}
