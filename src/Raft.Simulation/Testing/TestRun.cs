using System.Runtime.ExceptionServices;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Broadcasts;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Clients.Stateless;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Handlers;
using Raft.Simulation.Scenarios;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Testing;

/// <summary>One run of a test. The test's code continues between two steps of the simulation, on its thread.</summary>
internal sealed class TestRun : ICallerEnvironment, IWorkerSimulation, IDisposable
{
    /// <summary>A node alone needs no heartbeats, which would be nearly all the work of a simulated day.</summary>
    private const string Alone = "raft { heartbeat-interval = 10m, election-timeout-min = 1h, election-timeout-max = 2h }\n"
        + "raft { state-check-interval = 0s, timer-checkpoint-interval = 1h, client.retry-interval = 1m }\n"
        + "raft.effect-timeout = 1m";

    /// <summary>Frequent snapshots make a node that restarts read the states from one.</summary>
    private const string Together = "raft { snapshot-after-bytes = 2KiB, snapshot-keep-entries = 2, heartbeat-interval = 200ms }";

    /// <summary>With failovers some deliveries hang, and must be repeated within the time that a run has to recover.</summary>
    private const string Patient = "raft { client.request-timeout = 10m, effect-timeout = 10s }";

    private const int MaxNamedPauses = 5;

    /// <summary>The virtual time for which the test may wait for one thing.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromHours(3);

    /// <summary>Long enough for what is due to begin, with the slowest disk and handler of a simulation.</summary>
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(100);

    /// <summary>Longer than all pauses after interrupted attempts.</summary>
    private static readonly TimeSpan MaxWork = TimeSpan.FromMinutes(5);

    private readonly List<Exception> _failures = [];
    private readonly List<(Func<bool> IsMet, TaskCompletionSource Met)> _waits = [];

    /// <summary>Those waits that are for the answers to requests.</summary>
    private readonly HashSet<Task> _requests = [];
    private readonly List<string> _differences = [];
    private readonly SimulatedWorld _world;
    private readonly Failovers? _failovers;
    private readonly CallMeter _meter;
    private readonly ActorCatalog _catalog;

    /// <summary>When the wait of the test begins to count: at its last request, or at the end of its last pause.</summary>
    private TimeSpan _deadline;

    /// <param name="program">The actors.</param>
    /// <param name="seed">The seed of a run with failovers; null for one node without faults.</param>
    /// <param name="groups">The number of groups in a run with failovers.</param>
    public TestRun(ActorProgram program, long? seed, int groups)
    {
        var (nodes, count) = seed is null ? (1, 1) : (3, groups);
        var hocon = $"{Patient}\n{(seed is null ? Alone : Together)}";
        _world = new SimulatedWorld(seed ?? 1, new WorldOptions(
            [.. Enumerable.Range(1, count).Select(group => SimulatedSettings.Of(nodes, $"{hocon}\nraft.group = g{group}"))],
            Clients: 1,
            () => new TestWorkload(program, _failures, _differences),
            ThinkTime: TimeSpan.FromMilliseconds(1),
            int.MaxValue,
            new Latency(TimeSpan.FromMicroseconds(100), TimeSpan.FromMicroseconds(400)),
            Recorder: null,
            IsWithoutFaults: seed is null,
            DeliversAtOnce: seed is null));
        _failovers = seed is null ? null : new Failovers(_world);
        Services = ActorProcess.ServicesOf(
            own => program.Services(own.AddSingleton<TimeProvider>(new TestTime(this)).AddSingleton(_ => Client!)));
        var access = new ActorAccess(
            program.Catalogs.Options.ToActors("actors", program.Catalogs.For(count)) with { Count = new GroupCount(count) },
            this,
            _world.Groups[0].Settings,
            group => _world.Groups[group].Settings.Group.Value,
            group => new ProcessClient(() => ActorFor(_world.Groups[group]), WhenAnsweredAsync) { OnSubmitted = OnSubmitted },
            new SlotRoutes());
        (Client, _meter, _catalog) = (access.Client, access.Meter, access.Client.Catalog);
        Messages = new FailedMessages(access.Client.Catalog, access.Router);
        Workflows = new WorkflowInspector(access.Client.Catalog, access.Router);
    }

    public IActorClient Client { get; }

    public FailedMessages Messages { get; }

    public WorkflowInspector Workflows { get; }

    public IReadOnlyList<Exception> Failures
    {
        get
        {
            Workload.NotePauses();
            return _failures;
        }
    }

    public DateTimeOffset UtcNow => _world.System.Scheduler.Now;

    public TimeSpan Now => _world.Loop.Now;

    /// <summary>The test begins when all groups have leaders, so its client never waits for a start.</summary>
    public TimeSpan Uptime => TimeSpan.MaxValue;

    public IServiceProvider Services { get; }

    private TestWorkload Workload => (TestWorkload)_world.Groups[0].Workload;

    private bool IsSettled => _world.Groups.All(group => group.Effects!.AreDelivered) && Workload.GroupWithOpenHandler < 0;

    /// <summary>Runs a test, and throws what it throws.</summary>
    /// <exception cref="ViolationException">A check of the simulation has failed.</exception>
    /// <exception cref="ScenarioException">The test waits for something that does not come.</exception>
    public void Run(Func<ActorTest, Task> test)
    {
        _world.IsLoaded = false;
        foreach (var host in _world.Hosts) host.Start("start");
        foreach (var group in _world.Groups) group.Clients[0].Start();
        foreach (var group in _world.Groups) group.Effects!.Start();
        _world.RunUntil(MaxWait, () => _world.Groups.All(Recovery.HasConverged));

        // A new leader looks for effects again only after a heartbeat.
        _world.RunUntil(Now + _world.Groups[0].Settings.HeartbeatInterval);
        var running = test(new ActorTest(this));
        while (!running.IsCompleted) ResumeNext();
        RequireNoDifference();
        if (running.Exception is { InnerException: { } failure }) ExceptionDispatchInfo.Throw(failure);
        running.GetAwaiter().GetResult();
        _failovers?.IsOver = true;
        _world.IsLoaded = true;
        new Recovery(_world).Run(settle: null);
        foreach (var group in _world.Groups) group.Observer.End();
        RequireNoDifference();
    }

    public async Task AdvanceAsync(TimeSpan time)
    {
        await PauseAsync(time).ConfigureAwait(false);
        await SettleAsync().ConfigureAwait(false);
        if (!Workload.IsProjected) await WhenAsync(() => Workload.IsProjected).ConfigureAwait(false);
    }

    /// <inheritdoc cref="ActorTest.LoseCallerAsync"/>
    public async Task LoseCallerAsync(Func<Task> call)
    {
        await AdvanceAsync(TimeSpan.Zero).ConfigureAwait(false);
        var called = call();
        await WhenAsync(() => Workload.GroupWithOpenHandler >= 0 || (called.IsCompleted && IsSettled)).ConfigureAwait(false);
        if (Workload.GroupWithOpenHandler < 0)
        {
            await called.ConfigureAwait(false);
            throw new ScenarioException("No handler of the call has awaited a command, so there was no moment to interrupt it.");
        }

        var nodes = _world.Groups[Workload.GroupWithOpenHandler].Nodes;
        foreach (var node in nodes.Where(node => node.View.State is { IsRunning: true, Role: RaftRole.Leader }).ToArray())
        {
            node.Host.Crash("the loss of a caller");
            node.Host.Start("the loss of a caller");
        }

        foreach (var client in _world.Groups.Select(group => group.Clients[0]))
        {
            client.Process!.Kill();
            client.Start();
        }

        var lost = _waits.FindAll(wait => _requests.Contains(wait.Met.Task));
        _waits.RemoveAll(lost.Contains);
        foreach (var (_, met) in lost) met.SetException(new OutcomeUnknownException("The test has lost the caller."));
        await AdvanceAsync(TimeSpan.Zero).ConfigureAwait(false);
    }

    public void Resume(Action action) => _ = ResumeAsync(action);

    /// <summary>The test's waits are not watched one by one.</summary>
    public Action BeginPause() => static () => { };

    public void OnHandlerFailed(Exception failure, string actor) => _failures.Add(failure);

    public BroadcastPort OpenBroadcasts(IRaftCodec codec, ActorFilters filters) => new(Workload.Broadcasts.Hub, codec, filters)
    {
        WaitAsync = task => WhenAsync(() => task.IsCompleted),
        OnFailure = (failure, _) => _failures.Add(failure),
    };

    public void Dispose()
    {
        _meter.Dispose();
        _world.Dispose();
    }

    private static bool HasLeader(SimulatedGroup group) => group.Nodes.Any(node =>
        node.View.State is { IsRunning: true, Role: RaftRole.Leader } state
            && state.LastApplied == state.LastIndex);

    /// <summary>
    /// A step that has not ended after a moment under the same leader waits for virtual time, which only the test lets pass.
    /// </summary>
    private async Task SettleAsync()
    {
        var patience = _failovers is null ? Moment : 10 * Moment;
        var (end, known, since) = (Now + MaxWork, ("", 0L), Now);
        while (true)
        {
            await WhenAsync(() => _world.Groups.All(HasLeader)).ConfigureAwait(false);
            await PauseAsync(Moment).ConfigureAwait(false);
            await WhenAsync(() => IsSettled).ConfigureAwait(false);
            var running = Workload.Workflows.Running;
            var terms = _world.Groups.Sum(group => group.Nodes.Max(node => node.View.State.Term.Value));
            if ((running, terms) != known) (known, since) = ((running, terms), Now);
            var isAsleep = Now - since >= patience && _world.Groups.All(HasLeader);
            if ((running.Length == 0 || isAsleep) && Workload.Workflows.FindImminent(UtcNow) is null) return;
            if (Now > end)
                throw new ScenarioException(
                    $"Workflows have worked for {MaxWork.TotalMinutes} virtual minutes without coming to a wait: a loop needs a "
                    + "Delay or a Receive.");
        }
    }

    private async Task ResumeAsync(Action action)
    {
        await WhenAsync(static () => true).ConfigureAwait(false);
        action();
    }

    private void RequireNoDifference()
    {
        if (_differences is [var first, ..])
            throw new ScenarioException($"A test runs each handler twice that awaits a command, as a failover may. {first}");
    }

    private Task WhenAnsweredAsync(Func<bool> isMet)
    {
        var answered = WhenAsync(isMet);
        _requests.Add(answered);
        return answered;
    }

    /// <summary>The wait for a workflow's result asks again every few seconds, which must not prolong its limit.</summary>
    private void OnSubmitted(ClientRequest request)
    {
        var poll = request.Kind == RequestKind.Query ? ActorQuery.Parser.ParseFrom(request.Payload.Span).Poll : null;
        if (_deadline < Now && (poll is null || _catalog.Find(poll.Kind)?.IsWorkflow != true)) _deadline = Now;
    }

    private IActorRef ActorFor(SimulatedGroup group)
    {
        _failovers?.OnRequest(group);
        return group.Clients[0].Process!.Root;
    }

    public Task PauseAsync(TimeSpan time, CancellationToken cancellationToken = default)
    {
        var end = Now + time;
        _world.Loop.Schedule(time, () => { });
        _deadline = end > _deadline ? end : _deadline;
        return WhenAsync(() => Now >= end);
    }

    private Task WhenAsync(Func<bool> isMet)
    {
        _waits.Add((isMet, new TaskCompletionSource()));
        return _waits[^1].Met.Task;
    }

    private ScenarioException InVain()
    {
        var waited = $"The test has waited {MaxWait.TotalHours} virtual hours";
        return new ScenarioException(Workload.Workflows.Paused.Take(MaxNamedPauses).ToArray() is [_, ..] paused
            ? $"{waited}, and {string.Join(" ", paused.Select(one => StoredWorkflows.Describe(one.Key, one.Why)))}"
            : Workload.Workflows.Sleeper is { } sleeper
                ? $"{waited}, which is its limit, and {sleeper} waits for a later date: let that time pass with AdvanceAsync "
                    + "first, or send the signal that it waits for."
            : $"{waited}: for an event that is not published, for messages, effects or projected changes that are never "
                + "delivered, or for a workflow that needs a signal or AdvanceAsync.");
    }

    private void ResumeNext()
    {
        if (_waits.Count == 0)
            throw new ScenarioException(
                "The test awaits something that the simulation does not control. Await only calls of actors, SettleAsync, and "
                + "AdvanceAsync instead of Task.Delay.");
        var next = -1;
        var limit = _deadline + MaxWait;
        if (!_world.RunUntil(limit, () => (next = _waits.FindIndex(static wait => wait.IsMet())) >= 0))
            throw InVain();
        var met = _waits[next].Met;
        _waits.RemoveAt(next);
        _requests.Remove(met.Task);
        met.SetResult();
    }
}
