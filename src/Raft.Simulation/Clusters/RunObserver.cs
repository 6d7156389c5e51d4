using Akka.Event;
using Raft.Actors.Effects;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Reads;
using Raft.Actors.Runtime;
using Raft.Actors.StateMachines;
using Raft.Actors.Stores;
using Raft.Actors.Tables;
using Raft.Actors.Watching;
using Raft.Simulation.Checks;
using Raft.Simulation.Checks.Liveness;
using Raft.Simulation.Engine;
using Raft.Simulation.Faults;
using Raft.Simulation.Network;
using Raft.Simulation.Traces;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Clusters;

/// <summary>Observes a group in a run: informs the checks, counts, and records a trace on request.</summary>
internal sealed class RunObserver(SimulatedGroup group, IReadOnlyList<Check> checks, TraceRecorder? recorder)
{
    /// <summary>The name of the property that a signed log accuses only who has lied.</summary>
    public const string Innocence = "nobody is wrongly accused";

    /// <summary>The name of the property that still holds after <see cref="EndHistory"/>.</summary>
    public const string Recovered = "a lost majority is recovered";

    /// <summary>The name of the property without which a run would pass although it has tested nothing.</summary>
    private const string Readable = "requests are readable";

    private bool _isMisled;
    private CheckList _checks = new(checks);
    private readonly List<Operation> _history = [];
    private ClusterView _cluster = null!;
    private Watchers _watchers = null!;

    public IReadOnlyList<Check> Checks { get; } = checks;

    public IReadOnlyList<Operation> History => _history;

    /// <summary>The number of faults of each kind so far.</summary>
    public IDictionary<FaultKind, long> Faults { get; } = new SortedDictionary<FaultKind, long>();

    /// <summary>The number of times a node became leader.</summary>
    public long Elections { get; private set; }

    /// <summary>The highest index that a node reported as committed.</summary>
    public LogIndex Committed { get; private set; }

    public ClusterView Cluster
    {
        get
        {
            _cluster.Now = group.Loop.Now;
            return _cluster;
        }
    }

    public ServedRequests Served { get; } = new();

    public WorkloadRule Invariant { get; } = new("the workload's invariant", group, "Workload.Examine");

    public StateReplay Replay { get; } = new(group.Workload);

    /// <summary>The number of operations that the workload checked.</summary>
    public long Judged { get; private set; }

    /// <summary>The first property that was violated.</summary>
    public Violation? Violation { get; private set; }

    /// <summary>The exception behind <see cref="Violation"/>; null if there is none.</summary>
    public Exception? Cause { get; private set; }

    /// <summary>Tells a scenario the bytes of a query at which a state machine threw.</summary>
    public Action<ReadOnlyMemory<byte>, Exception>? QueryThrew { get; set; }

    /// <summary>Whether the group may have lost committed entries, so that its logs can't be compared any more.</summary>
    public bool HasHistoryEnded { get; private set; }

    public void Begin()
    {
        _cluster = new ClusterView([.. group.Nodes.Select(n => n.View)], group.Settings)
        {
            IsWithoutFaults = group.World.Options.IsWithoutFaults,
        };
        _watchers = new Watchers(group);
        foreach (var check in _checks.All) check.Found = Found;
    }

    public void Found(Violation violation)
    {
        if (!HasHistoryEnded || violation.Check is Recovered or CombinedFaults.Name
            || _checks.All.Any(check => check.Name == violation.Check))
            Violation ??= violation;
    }

    public static void OnStep(SimulatedProcess process)
    {
        foreach (var machine in (process as NetworkedProcess)?.Machines ?? [])
        {
            if (machine is SimulatedNode node) node.Observe();
            else (machine as ClientMachine)?.Observe();
        }

        (process as HostProcess)?.Observe();
    }

    public void OnNodeChanged(NodeChange change)
    {
        if (change.After.Role == RaftRole.Leader && change.Before.Role != RaftRole.Leader) Elections++;
        Committed = LogIndex.Max(Committed, change.After.CommitIndex);
        if (!HasHistoryEnded) group.Committed.Observe(_cluster, change);
        group.Loop.Record(change.After.Term.Value);
        group.Loop.Record(change.After.CommitIndex.Value);
        recorder?.OnNodeChanged(group, change);
        group.World.Ambush?.OnNodeChanged(group, change);
        var cluster = Cluster;
        foreach (var check in _checks.OnNodeChanged) check.OnNodeChanged(cluster, change);
    }

    public void OnSent(Packet packet)
    {
        var cluster = Cluster;
        var from = packet.From.Machine;
        if (from is ClonedMachine || from.Divert is not null) return;
        foreach (var check in _checks.OnEncoded)
            check.OnEncoded(from.Name, packet.To.Machine.Name, packet.Message, packet.Encoded.Bytes.Length);
        if (from is not SimulatedNode node) return;
        if (packet.Message is RaftRpc rpc)
        {
            OnRpcSent(node, (NodeMachine)packet.To.Machine, rpc);
        }
        else if (packet.Message is ClientReplies replies)
        {
            foreach (var reply in replies.Replies)
            {
                // A vacant supervisor relays the answer of a replica, which the checks have seen there.
                if (reply is QueryAnswered && packet.From == node.SupervisorEndpoint && group.IsOfCatalog) continue;
                foreach (var check in _checks.OnReplySent) check.OnReplySent(cluster, node.View, packet.To.Machine.Name, reply);
            }
        }
    }

    /// <summary>A node has passed an RPC on, which may still wait for those of other groups.</summary>
    public void OnRpcSent(SimulatedNode sender, NodeMachine receiver, RaftRpc rpc)
    {
        var cluster = Cluster;
        foreach (var check in _checks.OnRpcSent) check.OnRpcSent(cluster, sender.View, receiver.Settings.NodeId, rpc);
    }

    public void OnUnderWay(Packet packet, int count)
    {
        foreach (var check in _checks.OnQueue) check.OnQueue(packet.From.Machine.Name, count);
    }

    public void OnDelivered(Packet packet, object message)
    {
        recorder?.OnMessage(packet, MessageFate.Delivered, group.Loop.Now);
        if (packet.To.Machine is not SimulatedNode node) return;
        group.World.Ambush?.OnDelivered(node, message);
        var cluster = Cluster;
        if (message is RaftRpc rpc)
        {
            var sender = ((NodeMachine)packet.From.Machine).Settings.NodeId;
            foreach (var check in _checks.OnRpcDelivered) check.OnRpcDelivered(cluster, node.View, sender, rpc);
        }
        else if (message is ProcessSignal signal)
        {
            foreach (var check in _checks.OnSignalDelivered) check.OnSignalDelivered(node.View, signal.From);
        }
        else if (message is ClientQuery query)
        {
            foreach (var check in _checks.OnQueriesDelivered)
                check.OnQueriesDelivered(cluster, node.View, packet.From.Machine.Name, query);
        }
        else if (message is Propose propose)
        {
            foreach (var check in _checks.OnProposalsDelivered)
                check.OnProposalsDelivered(cluster, node.View, packet.From.Machine.Name, propose.Proposals);
        }
    }

    public void OnEnded(Packet packet, MessageFate fate, TimeSpan? arrival) => recorder?.OnMessage(packet, fate, arrival);

    public void OnWritten(NodeView node, IReadOnlyList<RaftEvent> events)
    {
        var cluster = Cluster;
        if (!cluster.IsFormed && events.OfType<ClusterFormed>().FirstOrDefault(formed => formed.Voters.Count > 0) is { } first)
            (cluster.IsFormed, cluster.FirstMembers) = (true, ClusterConfiguration.First(first.Voters, []));
        group.World.Ambush?.OnWritten(group, node, events);
        foreach (var check in _checks.OnWritten) check.OnWritten(cluster, node, events);
    }

    public void OnDeciding(NodeView node, Term term, Proposal proposal)
    {
        foreach (var check in _checks.OnDeciding) check.OnDeciding(Cluster, node, term, proposal);
    }

    public void OnDecided(NodeView node, Term term, CommandOrigin? origin, ReadOnlyMemory<byte> entry)
    {
        foreach (var check in _checks.OnDecided) check.OnDecided(node, term, origin, entry);
    }

    public void OnApplied(
        NodeView node,
        CommandContext context,
        ReadOnlyMemory<byte> command,
        ReadOnlyMemory<byte> result,
        IStateMachine machine)
    {
        if (HasHistoryEnded) return;
        var index = context.Index;
        var cluster = Cluster;

        if (context.IsUnreadable && group.Workload is not IHostedWorkload)
            Found(Unreadable($"{machine.GetType().Name} can't read the command of entry {index}"));

        // The workload knows best what is wrong.
        (group.Workload as IHostedWorkload)?.OnApplied(node, context, command, machine);
        ExamineInvariant(node, index, machine);
        foreach (var check in context.IsVoid ? _checks.OnVoid : []) check.OnVoid(index);
        foreach (var check in _checks.OnApplied) check.OnApplied(cluster, node, index, command, result);
        Replay.OnApplied(context, command);
        if (context.IsVoid) return;
        foreach (var check in _checks.OnCommandApplied) check.OnCommandApplied(cluster, node, context);
        group.Effects?.OnApplied(context);
        var published = context.Published;
        foreach (var check in _checks.OnPublished) check.OnPublished(published);
        _watchers.OnApplied();
    }

    /// <summary>Somebody read the changes of a node or a gateway.</summary>
    public void OnWatched(string source, string prefix, ChangePosition after, Change? change, ChangePosition upTo)
    {
        foreach (var check in _checks.OnWatched) check.OnWatched(source, prefix, after, change, upTo);
    }

    public void OnEffectDelivered(NodeView node, Effect effect)
    {
        var cluster = Cluster;
        foreach (var check in _checks.OnEffectDelivered) check.OnEffectDelivered(cluster, node, effect);
    }

    /// <summary>A state machine wrote a snapshot, or was restored from one.</summary>
    public void OnSnapshot(NodeView node, LogIndex lastCommand, ReadOnlySpan<byte> bytes, IStateMachine? restored)
    {
        if (HasHistoryEnded) return;
        Violation ??= Replay.Compare(node, lastCommand, bytes);
        if (restored is null) return;
        foreach (var check in _checks.All) check.OnRestored(Cluster, node, lastCommand);
        ExamineInvariant(node, lastCommand, restored);
    }

    public void OnStoreCommitted(NodeView node, long id, IStoreReader store)
    {
        if (HasHistoryEnded) return;
        var record = CommitRows.RecordIn(store)!;
        foreach (var check in _checks.OnStoreCommitted) check.OnStoreCommitted(node, id, record);
        if (record.RestoredBytes > 0) return;
        node.StoredIndex = LogIndex.Max(node.StoredIndex, new LogIndex(record.Index));
        Violation ??= Replay.Compare(node, store, record);
    }

    public void OnStoreDeleting(NodeView node, long id, bool isDiskFull)
    {
        foreach (var check in _checks.All) check.OnStoreDeleting(node, id, isDiskFull);
    }

    public void OnLeadershipLeased(NodeView node, LeadershipLease lease, Func<bool> isValid)
    {
        foreach (var check in _checks.OnLeadershipLeased) check.OnLeadershipLeased(node, lease, isValid);
    }

    public void OnLeadershipRefused(NodeView node)
    {
        foreach (var check in _checks.OnLeadershipRefused) check.OnLeadershipRefused(Cluster, node);
    }

    /// <summary>A node lost its disk: from now on checks see a different node.</summary>
    public void OnDiskLost(SimulatedNode node)
    {
        _cluster = new ClusterView([.. group.Nodes.Select(n => n.View)], group.Settings)
        {
            FirstMembers = _cluster.FirstMembers,
            IsFormed = _cluster.IsFormed,
            IsWithoutFaults = _cluster.IsWithoutFaults,
            VoterCount = _cluster.VoterCount,
        };
        OnNote(node, "its disk lost data");
        foreach (var check in _checks.All) check.OnDiskLost(Cluster, node.View);
    }

    public void OnDeleted(NodeView node, long toSequenceNr)
    {
        foreach (var check in _checks.All) check.OnDeleted(Cluster, node, toSequenceNr);
    }

    public void OnUpOrDown(SimulatedNode node, bool isUp, string why)
    {
        group.Loop.Record(isUp ? node.Number : -1 - node.Number);
        recorder?.OnUpOrDown(group.Loop.Now, node.Name, isUp, why);
    }

    public void OnNote(SimulatedNode node, string text) => recorder?.OnNote(group.Loop.Now, node.Name, text);

    public void OnFault(Fault fault)
    {
        Faults[fault.Kind] = Faults.TryGetValue(fault.Kind, out var count) ? count + 1 : 1;
        recorder?.OnFault(group, fault);
    }

    /// <summary>Returns a request of the workload with its bytes. Ends the run if the state machine can't read them.</summary>
    public Request Encode(Request request)
    {
        try
        {
            return Replay.Codec.Encode(request);
        }
        catch (FormatException e)
        {
            var violation = Unreadable(e.Message);
            Found(violation);
            throw new ViolationException(violation);
        }
    }

    public Operation OnInvoked(SimulatedClient client, Request request)
    {
        var operation = new Operation(client.Index, request, group.Loop.Steps, group.Loop.Now);
        _history.Add(operation);
        Served.OnInvoked(operation);
        OnInvoked(operation);
        group.Loop.Record(request.Payload.Span);
        return operation;
    }

    public void OnReturned(
        Operation operation, OperationOutcome outcome, ReadOnlyMemory<byte> result, LogIndex index)
    {
        operation.Outcome = outcome;
        operation.Result = result;
        operation.Index = index.Value;
        (operation.Returned, operation.ReturnedAt) = (group.Loop.Steps, group.Loop.Now);
        group.Loop.Record((long)outcome);
        group.Loop.Record(result.Span);
        if (outcome == OperationOutcome.Done) Served.OnDone(operation);
        OnReturned(operation);
        group.Workload.OnReturned(operation);
    }

    /// <summary>
    /// A request begins. Requests that a scenario sends directly to a node belong to no client and no history.
    /// </summary>
    public void OnInvoked(Operation operation)
    {
        operation.Codec = Replay.Codec;
        foreach (var check in _checks.OnInvoked) check.OnInvoked(operation);
    }

    /// <summary>A request ended.</summary>
    public void OnReturned(Operation operation)
    {
        operation.MayHaveWaited = group.Workload.MayWait(operation.Request) || group.MayDelay(operation.Request)
            || (group.Workload is IDecidingWorkload deciding && deciding.HasWaitedSince(operation.InvokedAt));
        foreach (var check in _checks.OnReturned) check.OnReturned(operation);
    }

    /// <summary>An actor failed or logged an error. If a fault explains it, this is correct behaviour.</summary>
    public void OnError(Machine? machine, Error error)
    {
        var node = machine as SimulatedNode;
        if (node?.Findings is [var finding, ..])
            Found(new Violation(Innocence, "docs/design/security.md", "all nodes are honest", $"{node} says: {finding.Text}"));
        var mayHalt = machine is ClonedMachine || _isMisled;
        if (InjectedFaults.Explain(node, error.Cause) || (mayHalt && error.Cause is null or NodeHaltedException)) return;
        if (Violation is null) Cause = (node?.View.Machine as ObservedStateMachine)?.Thrown ?? error.Cause;
        foreach (var check in _checks.All)
            check.OnUnexplainedFailure(Cluster, node?.Name ?? error.LogSource, error.Cause, error.Message.ToString() ?? "");
        if (Violation is null) Cause = null;
    }

    /// <summary>A node only warns of this, and a run would pass without having tested a snapshot.</summary>
    public void OnUnwritable(SimulatedNode node, Exception cause) =>
        OnThrown(node, cause, "states are writable", "Raft §7", "a log stays short only if the state can be written");

    public void OnQueryThrew(SimulatedNode node, Exception cause) =>
        OnThrown(node, cause, "queries are answered", "Raft §8", "a query that throws fails on every node and in every retry");

    private void OnThrown(SimulatedNode node, Exception cause, string check, string source, string rule)
    {
        if (Violation is not null || HasHistoryEnded || InjectedFaults.Explain(node, cause)) return;
        Cause = cause;
        var thrown = $"{cause.GetType().Name}: {cause.Message.TrimEnd('.')}";
        Found(new Violation(check, source, rule, $"the state machine of {node} threw {thrown}"));
    }

    /// <summary>Raft promises nothing while a member lies, so no check observes what follows.</summary>
    public void EndChecks() => _checks = new CheckList([]);

    /// <summary>Ends the checks whose assumption a scenario breaks on purpose.</summary>
    public void EndChecks(Func<Check, bool> isEnded) => _checks = new CheckList([.. _checks.All.Where(check => !isEnded(check))]);

    /// <summary>A member has broken a promise: these checks end, and a node that notices it is right to halt.</summary>
    public void OnMisled(Func<Check, bool> isEnded)
    {
        (_isMisled, Replay.IsOff) = (true, true);
        EndChecks(isEnded);
    }

    /// <summary>
    /// Ends the checks before a recovery. Failures still count, except in the system group, whose node halts at a half-emptied
    /// journal until its process empties that again.
    /// </summary>
    public void EndHistory()
    {
        HasHistoryEnded = true;
        EndChecks(check => check is not NoUnexplainedFailure || !group.IsOfCatalog);
    }

    /// <summary>The run is over.</summary>
    public void End()
    {
        _watchers.End();
        foreach (var check in _checks.All) check.OnEnd(Cluster);

        // A short run may have had no snapshot.
        foreach (var node in group.Nodes) (node.View.Machine as ObservedStateMachine)?.TryWrite();
        if (Cause is not null && Violation is { } violation) throw new ViolationException(violation, Cause);
        try
        {
            Judged = group.Workload.Verify(_history);
        }
        catch (ViolationException e)
        {
            Found(e.Violation);
            throw;
        }
    }

    private static Violation Unreadable(string why) =>
        new(Readable, "docs/simulate-your-own.md", "a request tests something only if the state machine can read it", why);

    private void ExamineInvariant(NodeView node, LogIndex index, IStateMachine machine)
    {
        if (Violation is not null) return;
        var problem = group.Workload.Examine(machine);
        if (!Invariant.Holds(problem is null)) Invariant.Violated($"{node} applied entry {index}", problem!);
    }
}
