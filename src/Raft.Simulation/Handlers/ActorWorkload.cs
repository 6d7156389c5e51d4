using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Delivery;
using Raft.Actors.Effects;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.Simulation.Checks;
using Raft.Simulation.Clusters;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Handlers;

/// <summary>Clients that call replicated actors. The workload of the first group has what all groups share.</summary>
/// <param name="program">The actors and their clients.</param>
internal class ActorWorkload(ActorProgram program) : Workload, IDecidingWorkload
{
    /// <summary>Nodes keep different numbers of actors as objects, which must make no difference.</summary>
    private static readonly int[] MaxActive = [1000, 0, 1, 3];

    private readonly OrderedDictionary<NodeMachine, ActorStateMachine> _machines = [];
    private readonly Dictionary<HostProcess, ActorProcess> _processes = [];
    private readonly Dictionary<HostProcess, CallHold> _holds = [];
    private ActorWorkload _first = null!;
    private HandlerWaits _waits = null!;
    private ReplicaComparison _replicas = null!;
    private int _created;

    /// <inheritdoc/>
    public override bool HasEffects => true;

    /// <inheritdoc/>
    public override string Criterion => "the actors' states at the end";

    /// <inheritdoc/>
    public virtual IEnumerable<WorkloadRule> Rules => [_replicas.Rule];

    /// <inheritdoc/>
    public virtual string? Unfinished => null;

    protected SimulatedGroup Group { get; private set; } = null!;

    protected ActorCatalog Catalog { get; private set; } = program.Catalogs.For(groups: 1);

    /// <summary>The option of the next state machine.</summary>
    protected virtual int MaxActiveActors => MaxActive[_created % MaxActive.Length];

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
    }

    /// <summary>Creates a state machine that no node runs.</summary>
    public override IStateMachine CreateStateMachine() => NewMachine(
        Catalog,
        new ActorHost { Services = ActorProcess.ServicesOf(services => AddServices(services, process: null)) },
        _ => { });

    /// <inheritdoc/>
    public virtual IStateMachine CreateStateMachine(NodeMachine node)
    {
        var process = ProcessOf(node.Host.Process!);
        var host = new ActorHost { Group = Group.Number, HandlerTimeout = program.Catalogs.Options.HandlerTimeout };
        host = host with { Hold = HoldOf(node.Host.Process!) };
        host = Complete(process.Complete(host), node.Host.Process!);
        var own = node.Host.Process!;
        _machines[node] = NewMachine(CatalogOf(own), host, stored => OnGroupsStored(own, stored));
        _created++;
        return _machines[node];
    }

    /// <inheritdoc/>
    public IHeldCalls CallsOf(NodeMachine node) => HoldOf((HostProcess)node.Process!);

    /// <inheritdoc/>
    public virtual Task? DeliverAsync(NodeMachine node, Effect effect) => null;

    /// <inheritdoc/>
    public EffectLane? LaneOf(Effect effect) => Lanes.InOutbox(effect);

    /// <inheritdoc/>
    public virtual ClientSettings SettingsOf(int client) => Group.Settings.Client;

    /// <inheritdoc/>
    public override Request NextRequest(int client, Random random) => RequestOf(program.Next(random));

    /// <inheritdoc/>
    public override Request? RequestOf(Effect effect) => Catalog.CommandOf(Group.Number, effect) is { } command
        ? new Request(RequestType.Command, command.ToByteArray(), Describe(command)) { Group = GroupOf(command.Call) }
        : null;

    /// <inheritdoc/>
    public virtual void OnApplied(NodeView node, CommandContext context, ReadOnlyMemory<byte> command, IStateMachine machine)
    {
        var actors = ActorsOf(machine);
        if (_replicas.OnApplied(node, context.Index, actors)) OnCommitted(context, actors);
    }

    /// <inheritdoc/>
    public override string? Examine(IStateMachine machine) =>
        _waits?.Problem ?? program.Always(new ActorStates(Catalog, [ActorsOf(machine)]));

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

    protected virtual ActorProcess ProcessOf(HostProcess process) => _first._processes.GetValueOrDefault(process)
        ?? (_first._processes[process] = new(Group.World, process, Catalog, _waits, services => AddServices(services, process)));

    /// <summary>Returns the option <c>Groups</c>.</summary>
    protected virtual int FirstGroupsOf(SimulatedWorld world) => world.Groups.Count;

    /// <summary>Returns the actors as the build of a process has them.</summary>
    protected virtual ActorCatalog CatalogOf(HostProcess process) => Catalog;

    /// <summary>A replica has found the number of groups in its data.</summary>
    protected virtual void OnGroupsStored(HostProcess process, int stored)
    {
        if (Group.Number < Catalog.Groups) ProcessOf(process).Count.OnStored(Group.Number, stored);
    }

    /// <summary>Adds what a process gives the handlers of this group.</summary>
    protected virtual ActorHost Complete(ActorHost host, HostProcess process) => host;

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

    /// <param name="services">The services so far.</param>
    /// <param name="process">The process that gets them; null for a state machine that no node runs.</param>
    protected virtual void AddServices(IServiceCollection services, HostProcess? process) => program.Services(services);

    /// <summary>Returns the actors of a state machine that this workload created.</summary>
    protected virtual ActorStateMachine ActorsOf(IStateMachine machine) => (ActorStateMachine)machine;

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

    private ActorStateMachine NewMachine(ActorCatalog catalog, ActorHost host, Action<int> onGroups) => new(
        catalog, MaxActiveActors, new RecentCommands(max: 0, () => TimeSpan.Zero), OnFailure, host)
    {
        OnGroups = onGroups,
    };

    private CallHold HoldOf(HostProcess process) => _holds.GetValueOrDefault(process) ?? (_holds[process] = new CallHold());

    private void OnFailure(Exception failure, string actor)
    {
        if (_waits?.IsOwnThread == true && !IsExplained(failure)) OnProblem($"a handler of {actor} failed: {failure.Message}");
    }

    private void OnProblem(string problem) => Group.Observer.Found(
        new Violation(WorkloadInvariant.Name, "Simulate.Actors", "an actor has got a message", problem));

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
        { Decision.Changes: [.., var last] } => $"{ActorKey.Of(last.Kind, last.Name)}: outcome of {last.Type}",
        { Decision: not null } or { Part: not null } => "part of an outcome",
        { VersionUpgrade: not null } => "upgrade the version",
        { Format: > 0 } => "raise the format",
        { RetryWaiting: not null } => "retry the messages that wait for a build",
        { Survived: not null } => "forget harmless attempts",
        { Start: not null } => "start",
        { Compare: not null } => "compare the replicas",
        { HasFence: true } => "shut out interrupted commands",
        _ => "raise the version",
    };
}
