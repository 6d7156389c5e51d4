using System.Text;
using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Simulation.Checks;
using Raft.Simulation.Clusters;
using Raft.Simulation.Histories;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Leasing;

/// <summary>
/// The store with leases, transactions and locks. The history of the clients must be linearizable, and each process of a node
/// takes locks. When the clients have stopped, the leader keeps changing until all leases have ended.
/// </summary>
/// <param name="hasSingletons">Whether the processes take their locks with Raft.Actors.Lease.</param>
internal sealed class LeaseWorkload(bool hasSingletons) : Workload, IHostedWorkload
{
    /// <summary>Faults let clocks drift by a tenth.</summary>
    public const string Settings = "raft.max-clock-drift = 0.1";

    /// <summary>Shorter than most times to live.</summary>
    private static readonly TimeSpan ShortTerm = TimeSpan.FromMilliseconds(800);

    private readonly StoreRequests _requests = new();
    private readonly Dictionary<HostProcess, LockService> _users = [];
    private SimulatedGroup _group = null!;
    private LeaseLedger _leases = null!;
    private LockLedger _locks = null!;
    private SingletonLedger _singletons = null!;

    /// <summary>Creates the workload. Runs with it have its <see cref="Settings"/>.</summary>
    public static Func<Workload> Create { get; } = () => new LeaseWorkload(hasSingletons: false);

    /// <inheritdoc cref="Create"/>
    public static Func<Workload> WithSingletons { get; } = () => new LeaseWorkload(hasSingletons: true);

    public override string Criterion => "linearizability";

    public IEnumerable<WorkloadRule> Rules => hasSingletons
        ? [_leases.NotEarly, _leases.InTheEnd, _singletons.RunsOnce, _singletons.StopFrees]
        : [_leases.NotEarly, _leases.InTheEnd, _leases.Keys.OnTime, _locks.OneHolder, _locks.TokensRise];

    public string? Unfinished =>
        _leases.Alive > 0 ? "leases are alive" : _users.Values.Any(user => user.IsRunning) ? "a process waits for a lock" : null;

    internal override bool HasLeaderTasks => true;

    public void Begin(SimulatedGroup group) => (_group, _leases, _locks, _singletons) =
        (group, new LeaseLedger(group), new LockLedger(group), new SingletonLedger(group));

    public override IStateMachine CreateStateMachine() => new KeyValueStore();

    public IStateMachine CreateStateMachine(NodeMachine node)
    {
        if (node is SimulatedNode && node.Host.Process is { } process && !_users.ContainsKey(process))
        {
            _users[process] = hasSingletons
                ? new SingletonService(_group, process, _leases, _singletons)
                : new LockUser(_group, process, _leases, _locks);
            _users[process].Start();
        }

        return CreateStateMachine();
    }

    public override Request NextRequest(int client, Random random)
    {
        var request = _requests.Next(client, random);
        if (request.Tag is StoreCall.Transact { Transaction.Then: [{ TimeToLive: not null } put, ..] })
            _leases.Keys.OnSending(Encoding.UTF8.GetString(put.Value.Span));
        return request;
    }

    public override string Describe(ReadOnlyMemory<byte> command) => KeyValueDescription.Of(command);

    public void OnApplied(NodeView node, CommandContext context, ReadOnlyMemory<byte> command, IStateMachine machine)
    {
        if (_leases.OnApplied(context, command)) _locks.OnCommitted(context);
    }

    public override void OnReturned(Operation operation)
    {
        var (call, result) = (operation.Request.Tag, ResultOf(operation));
        if (call is StoreCall.Grant or StoreCall.Renew && result is { Outcome: StoreOutcome.Done })
            _leases.OnPromised(result.Lease, operation.InvokedAt);
        if (call is StoreCall.Grant && result is { Outcome: StoreOutcome.Done }) _requests.OnGranted(result.Lease);
        if (call is StoreCall.Renew renew && result is { Outcome: StoreOutcome.NeedsEntry })
            _requests.OnNeedsEntry(operation.Client, renew.Lease);
        if (call is not StoreCall.Transact || result is null) return;
        foreach (var item in result.Results.SelectMany(one => one.Entries)) _requests.OnRead(item);
    }

    public void OnFaultsEnded() => ChangeLeader(_group.Loop.Now);

    public void End()
    {
    }

    /// <summary>The history also has the expiry of each client's lease, at the step that first applied it.</summary>
    public override long Verify(IReadOnlyList<Operation> history)
    {
        List<Operation<StoreCall, string>> judged = [.. history.Select(ToJudge).OfType<Operation<StoreCall, string>>()];
        var granted = judged.Select(operation => operation.Input).OfType<StoreCall.Grant>().Select(g => g.Lease).ToHashSet();
        judged.AddRange(
            from own in _leases.OwnCalls
            where own.Call is not StoreCall.End end || granted.Contains(end.Lease)
            select new Operation<StoreCall, string>("the leader", own.Call, StoreModel.Done, own.Step, own.Step));
        return new LinearizabilityChecker<ModelStore, StoreCall, string>(new StoreModel(_requests.ValueAt)).Check(judged) switch
        {
            NotLinearizable found => throw new ViolationException(new Violation(
                Criterion, "docs/leases.md; Herlihy and Wing, 1990", found.Fact, found.Contradiction)),
            Linearizable => judged.Count,
            _ => 0,
        };
    }

    /// <summary>The result of a put has the same first field.</summary>
    private static StoreResult? ResultOf(Operation operation) =>
        operation.Outcome == OperationOutcome.Done ? StoreResult.Parser.ParseFrom(operation.Result.Span) : null;

    /// <returns>Null if the operation has neither shown anything nor changed what others can see.</returns>
    private Operation<StoreCall, string>? ToJudge(Operation operation)
    {
        var (client, call, result) = ($"c{operation.Client + 1}", (StoreCall)operation.Request.Tag!, ResultOf(operation));
        if (operation.Outcome == OperationOutcome.NotDone || result?.Outcome == StoreOutcome.NeedsEntry) return null;
        if (result is null) return Unanswered(client, call, operation);
        if (call is StoreCall.Grant) call = new StoreCall.Grant(result.Lease);
        return new(client, call, StoreModel.OutputOf(result), operation.Invoked, operation.Returned);
    }

    /// <summary>
    /// A call concerns all keys, so a few that may take effect at any time multiply the search. The log tells what became of
    /// them, which only leaves the checker fewer orders to accept. Revocations stay open, because several have the same bytes.
    /// </summary>
    private Operation<StoreCall, string>? Unanswered(string client, StoreCall call, Operation operation)
    {
        if (operation.Request.Kind != RequestType.Command || call is StoreCall.Grant or StoreCall.Renew) return null;
        if (_leases.FateOf(operation.Request.Payload) is not var (result, step) || step < operation.Invoked) return null;
        return call is StoreCall.End
            ? new(client, call, Output: null, operation.Invoked, Returned: null)
            : new(client, call, StoreModel.OutputOf(result), operation.Invoked, step);
    }

    /// <param name="calmSince">When the clients were last seen to work.</param>
    private void ChangeLeader(TimeSpan calmSince)
    {
        if (_group.World.IsLoaded) calmSince = _group.Loop.Now;
        _group.Loop.Schedule(ShortTerm, () => ChangeLeader(calmSince));
        _leases.RequireEnds(calmSince);
        if (_group.World.IsLoaded || _group.World.Options.IsWithoutFaults || _leases.Alive == 0) return;
        foreach (var node in _group.Nodes.Where(node => node.View.State is { IsRunning: true, Role: RaftRole.Leader }))
            node.Supervisor?.Tell(new TransferLeadership(null), ActorRefs.NoSender);
    }
}
