using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Delivery;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.ReplicatedActors.Storage;
using Raft.Simulation.Checks;
using Raft.Simulation.Clusters;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Handlers;

/// <summary>Clients that call replicated actors. The workload of the first group has what all groups share.</summary>
/// <param name="program">The actors and their clients.</param>
internal class ActorWorkload(ActorProgram program) : Workload, IDecidingWorkload
{
    /// <summary>Every other process has room for a few states only, so that calls wait and idle actors leave.</summary>
    private const int SmallBudget = 16 << 10;

    /// <summary>Nodes keep different numbers of actors as objects, which must make no difference.</summary>
    private static readonly int[] MaxActive = [1000, 0, 1, 3];

    private readonly OrderedDictionary<NodeMachine, ActorStateMachine> _machines = [];
    private readonly Dictionary<HostProcess, ActorProcess> _processes = [];
    private ActorWorkload _first = null!;
    private HandlerWaits _waits = null!;
    private ReplicaComparison _replicas = null!;
    /// <inheritdoc/>
    public override bool HasEffects => true;

    /// <inheritdoc/>
    public override string Criterion => "the actors' states at the end";

    /// <inheritdoc/>
    public virtual IEnumerable<WorkloadRule> Rules => [_replicas.Rule];

    /// <inheritdoc/>
    public virtual string? Unfinished
    {
        get
        {
            ActorStore[] stores = _first == this ? [.. FinalMachines.OfType<ActorStateMachine>().Select(one => one.Store)] : [];
            if (stores.SelectMany(store => store.Records.Open).FirstOrDefault().Actor is { } actor)
                return $"a handler of {actor} stays open";

            // A record that waits for another attempt may still need the answers to its commands.
            return stores.Any(store => store.Calls.KeptCount > 0)
                && !stores.SelectMany(store => store.Records.All).Any(row => row.Record.Head is { Owed.Count: > 0 })
                ? "the answer to an awaited command is never released"
                : null;
        }
    }

    public SimulatedBroadcasts Broadcasts => field ??= new();

    protected SimulatedGroup Group { get; private set; } = null!;

    protected ActorCatalog Catalog { get; private set; } = program.Catalogs.For(groups: 1);

    /// <summary>The newest state machine of each group, of a running node: a stopped one can't read its state store.</summary>
    protected ActorStateMachine[] FinalMachines =>
    [
        .. Group.World.Groups.Select(group => ((ActorWorkload)group.Workload)._machines
            .MaxBy(own => own.Key is SimulatedNode { View.State: { IsRunning: true } state } ? state.LastApplied.Value : -1)
            .Value),
    ];

    /// <inheritdoc/>
    public virtual void Begin(SimulatedGroup group)
    {
        var groups = group.World.Groups;
        (Group, Catalog, _first) = (group, program.Catalogs.For(FirstGroupsOf(group.World)), (ActorWorkload)groups[0].Workload);
        (_waits, _replicas) = (_first._waits ?? new HandlerWaits(group.Loop, OnProblem), new ReplicaComparison(group));
        if (_first != this) return;
        foreach (var host in group.World.Hosts) host.StartWorkload = process => Start(ProcessOf(process));
    }

    /// <summary>Creates a state machine that no node runs.</summary>
    public override IStateMachine CreateStateMachine() => ActorRuntime.NewDetachedMachine(
        Catalog, ActorProcess.ServicesOf(services => AddServices(services, process: null)), OnFailure);

    /// <inheritdoc/>
    public virtual IStateMachine CreateStateMachine(NodeMachine node) =>
        _machines[node] = (ActorStateMachine)ProcessOf(node.Host.Process!).Runtime.NewMachine(Group.Number);

    /// <inheritdoc/>
    public DeliverEffects? DeliveryOf(NodeMachine node) => ProcessOf(node.Host.Process!).DeliveryOf(Group.Number) is { } real
        ? real with
        {
            Deliver = (effect, stop) => ActorEffect.Parser.ParseFrom(effect.Payload.Span).Call is null
                ? DeliverOutsideAsync(() => real.Deliver(effect, stop))
                : real.Deliver(effect, stop),
        }
        : null;

    /// <inheritdoc/>
    public virtual ClientSettings SettingsOf(int client) => Group.Settings.Client;

    /// <inheritdoc/>
    public override Request NextRequest(int client, Random random) => RequestOf(program.Next(random).For(Catalog));

    /// <inheritdoc/>
    public virtual void OnApplied(NodeView node, CommandContext context, ReadOnlyMemory<byte> command, IStateMachine machine)
    {
        var actors = MachineOf(machine);
        if (_replicas.OnApplied(node, context.Index, actors)) OnCommitted(context, actors);
    }

    /// <inheritdoc/>
    public override string? Examine(IStateMachine machine) =>
        _waits?.Problem ?? program.Always(new ActorStates(Catalog, [MachineOf(machine)]));

    /// <inheritdoc/>
    public override long Verify(IReadOnlyList<Operation> history)
    {
        if (Group.Number > 0) return history.Count;
        return (_waits.Problem ?? program.AtTheEnd(new ActorStates(Catalog, FinalMachines))) is { } problem
            ? throw new ViolationException(new Violation(
                Criterion,
                "the check for the end of the simulation",
                "all nodes have applied all entries",
                problem))
            : history.Count;
    }

    /// <inheritdoc/>
    public bool HasWaitedSince(TimeSpan time) => _waits.HasWaitedSince(time);

    /// <inheritdoc/>
    public virtual void OnFaultsEnded()
    {
    }

    /// <inheritdoc/>
    public void End()
    {
        foreach (var process in _processes.Values) process.Dispose();
    }

    /// <inheritdoc/>
    public override string Describe(ReadOnlyMemory<byte> command) => Describe(ActorCommand.Parser.ParseFrom(command.Span));

    /// <summary>Returns the actors as the build of a process has them.</summary>
    public virtual NamedActors ActorsOf(HostProcess process) => program.Catalogs.Options.ToActors("actors", Catalog) with
    {
        Count = new GroupCount(Catalog.Groups),

        // A simulation must not write to a real database.
        Projections = [],

        // The hash of the assemblies would give a seed another course in each build.
        Workflows = new() { KeepFor = program.Catalogs.Options.KeepWorkflowsFor, Evicts = process.Number % 2 == 0 },
        MaxActiveActors = MaxActive[process.Number % MaxActive.Length],
        HeldDeliveries = process.Number % 3,
        TopicBatch = 1 + (process.Number % 3 * 2),
        Heap = process.Number % 2 == 0 ? HeapBudget.Ample : new HeapBudget(1L << 50) { Max = SmallBudget },
    };

    /// <summary>Returns the groups as a process has them.</summary>
    public virtual IActorGroups GroupsOf(ActorProcess process) =>
        new FixedActorGroups(process.Actors, process, new SimulatedFixedSet(process, Group.World));

    /// <summary>Returns what the other processes tell one of themselves. Only one that lacks the number of groups asks.</summary>
    public virtual Task<IReadOnlyList<ProcessCalls>> AskProcessesAsync(ActorProcess asking) =>
        Task.FromResult<IReadOnlyList<ProcessCalls>>([]);

    /// <param name="services">The services so far.</param>
    /// <param name="process">The process that gets them; null for a state machine that no node runs.</param>
    public virtual void AddServices(IServiceCollection services, HostProcess? process) => program.Services(services);

    /// <summary>A handler has thrown.</summary>
    public void OnFailure(Exception failure, string actor)
    {
        if (_waits?.IsOwnThread == true && !IsExplained(failure)) OnProblem($"a handler of {actor} failed: {failure.Message}");
    }

    /// <summary>Ends the run with a clause that says what is wrong.</summary>
    public void OnProblem(string problem) => Group.Observer.Found(
        new Violation(Group.Observer.Invariant.Name, "Simulate.Actors", "an actor has got a message", problem));

    protected ActorProcess ProcessOf(HostProcess process) => _first._processes.GetValueOrDefault(process)
        ?? (_first._processes[process] = new ActorProcess(Group.World, process, _first, _waits));

    /// <summary>Starts the runtime of a process whose replicas have started.</summary>
    protected virtual void Start(ActorProcess process) => process.Run(process.Runtime.StartAsync);

    /// <summary>Delivers an effect that is not a message. A simulation must not send real mail, so it drops it.</summary>
    protected virtual Task DeliverOutsideAsync(Func<Task> deliver) => Task.CompletedTask;

    /// <summary>Returns the option <c>Groups</c>.</summary>
    protected virtual int FirstGroupsOf(SimulatedWorld world) => world.Groups.Count;

    protected Call CallOf(ActorCall call)
    {
        var message = Catalog.KindOf(call.Actor).CallOf(Catalog.Codec, call.Name, call.Message);
        if (!call.Request.IsEmpty) message.Request = call.Request;
        return message;
    }

    protected Request RequestOf(ActorCall call)
    {
        var message = CallOf(call);
        var text = $"{ActorKey.Of(message.Kind, message.Name)}: {call.Message}";
        var group = GroupOf(message);
        if (call.Message is not ICommand)
            return new Request(RequestType.Query, new ActorQuery { Call = message }.ToByteArray(), text, call) { Group = group };
        var command = Catalog.NewCommand();
        command.Call = message;
        return new Request(RequestType.Command, command.ToByteArray(), text, call) { Group = group };
    }

    /// <summary>Returns the actors of a state machine that this workload created.</summary>
    protected virtual ActorStateMachine MachineOf(IStateMachine machine) => (ActorStateMachine)machine;

    /// <summary>The first node has applied an entry.</summary>
    protected virtual void OnCommitted(CommandContext context, ActorStateMachine machine)
    {
    }

    /// <summary>
    /// Whether a handler may end like this although it is right: faults make its calls fail and its time run out. The timeout of
    /// the library is never thrown. If an actor that it has called fails, that one is reported.
    /// </summary>
    protected virtual bool IsExplained(Exception failure) => failure
        is RaftUnavailableException or OutcomeUnknownException or OverloadedException or NoSpaceException
        or ActorFailedException or TimeoutException { StackTrace: null };

    private int GroupOf(Call call) => Catalog.GroupOf(call.Kind, call.Name);

    private static string Describe(ActorCommand command) => command switch
    {
        { Call: { Released.Count: > 0 } call } => $"forget {call.Released.Count} calls",
        { Call: { Resolve: { } order } call } =>
            $"{ActorKey.Of(call.Kind, call.Name)}: {(order.IsDiscarded ? "discard" : "resend")} a message",
        { Call: { } call } => $"{ActorKey.Of(call.Kind, call.Name)}: {call.Type} {call.Message.ToStringUtf8()}",
        { RequireDelivered.IsEmpty: false } => "ask whether a message was delivered",
        { Decision.Detach: not null } or { Move: not null } or { Prepared: not null } => "step of a move",
        { Decision.Resync: not null } => "resync the replicas",
        { Decision.Indexed: { } indexed } => $"index {indexed.Actors.Count} actors",
        { Decision.Sweep: not null } => "remove unused rows",
        { HasStartFeed: true } => $"note the changes of {command.StartFeed}",
        { SaveProjection: { } projection } => $"save the position of {projection.Name}",
        { Decision.Changes: [.., var last] } => $"{ActorKey.Of(last.Kind, last.Name)}: outcome of {last.Type}",
        { Decision.Record: { } record } => $"{record.Actor}: steps of its handler",
        { Decision.Accepted.IsEmpty: false } => "accept a message",
        { Decision: not null } or { Part: not null } => "part of an outcome",
        { VersionUpgrade: not null } => "upgrade the version",
        { Format: > 0 } => "raise the format",
        { RetryWaiting: not null } => "retry the messages that wait for a build",
        { Survived: not null } => "forget harmless attempts",
        { Start: not null } => "start",
        { Compare: not null } => "compare the replicas",
        _ => "raise the version",
    };
}
