using Akka.Actor;
using Akka.Event;
using Raft.Actors.Applying;
using Raft.Actors.Configuration;
using Raft.Actors.Integrity;
using Raft.Actors.Log;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Quorums;
using Raft.Actors.Runtime;
using Raft.Actors.Snapshots;
using Raft.Actors.State;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;
using Raft.Actors.Stores;
using Raft.Actors.Telemetry;
using Raft.Actors.Watching;

namespace Raft.Actors.Nodes;

/// <summary>
/// One Raft node: the rules of Figure 2 of the paper, applied to its <see cref="RaftState"/>. Each role is a behaviour in a file
/// of its own, which <see cref="BecomeFollower"/>, <see cref="BecomeCandidate"/> and <see cref="BecomeLeader"/> enter with
/// <c>Become</c>. This file has what all roles share, and all fields. What Figure 2 does not describe is the work of the
/// <see cref="NodeHandlers"/>. The node is event-sourced: it writes only through its <see cref="DurableJournal"/>, and
/// <c>RaftNode.Recovery.cs</c> reads the journal.
/// </summary>
internal sealed partial class RaftNode : JournalOnlyActor, IWithTimers, IRoleChanges
{
    private readonly RaftSettings _settings;
    private readonly NodeContext _context;
    private readonly RaftState _state;
    private readonly RaftLog _log;
    private readonly ClusterMembers _members;
    private readonly ElectionTimer _election;
    private readonly DurableJournal _journal;
    private readonly JournalReplay _replay;
    private readonly DurableSender _send;
    private readonly StateMachineLink _machine;
    private readonly NodeHandlers _handlers;

    /// <param name="settings">The node's settings.</param>
    /// <param name="peers">Reaches the other nodes.</param>
    /// <param name="stateMachine">Creates an empty state machine; called once, at the start.</param>
    /// <param name="changes">Receives what the state machine publishes.</param>
    /// <param name="random">Draws election timeouts and unique numbers.</param>
    /// <param name="telemetry">Measures the node.</param>
    /// <param name="shared">What the node shares with those of other groups in this process.</param>
    /// <param name="stores">Where the node keeps a large state; null to keep any in memory.</param>
    public RaftNode(
        RaftSettings settings,
        IPeers peers,
        Func<IStateMachine> stateMachine,
        ChangeLog changes,
        Random random,
        NodeTelemetry telemetry,
        SharedByNodes shared,
        IStoreFolder? stores)
    {
        PersistenceId = settings.PersistenceId;
        _settings = settings;
        _context = new NodeContext(Context, this, Log)
        {
            Settings = settings,
            Peers = peers,
            Telemetry = telemetry,
            Numbers = new UnusedNumbers(random),
        };
        _journal = new DurableJournal(this, NodeJournalLimits.Of(settings));
        _replay = new JournalReplay(isSigned: settings.Keys is not null);
        _state = new RaftState(_context, _journal);
        (_log, _members) = (_state.Log, _state.Members);
        _election = new ElectionTimer(settings.ElectionTimeoutMin, settings.ElectionTimeoutMax, random);
        _send = new DurableSender(_journal, _members);
        _machine = new StateMachineLink(
            settings, telemetry, _journal, stateMachine, new RecoveryLog(settings.NodeId, Log, () => Now), changes,
            new NodeIntegrity(settings, Context.System.Scheduler.Advanced, Log),
            new ReplicaStore(settings, _state, stores, Log))
        {
            Cluster = () => _state.Cluster,
        };
        _handlers = new NodeHandlers(
            new NodeParts(_context, _state, _journal, _send, _election, _machine, shared),
            roles: this,
            ServeNewCluster,
            new SnapshotTurn(shared.Turns, Self, random),
            Context.System.EventStream);
    }

    /// <inheritdoc/>
    public override string PersistenceId { get; }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    public RaftRole Role => _state.Role;

    public Term Term => _state.Term;

    public NodeId? VotedFor => _state.VotedFor;

    public NodeId? Leader => _state.Leader;

    public LogIndex CommitIndex => _state.CommitIndex;

    private NodeId Id => _settings.NodeId;

    private ClusterId Cluster => _members.Cluster;

    private TimeSpan Now => _context.Now;

    /// <summary>No message arrives here: Akka.Persistence holds them back until the recovery has chosen a behaviour.</summary>
    protected override void OnCommand(object message) => Unhandled(message);

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _state.Current.Leave(Leaving.Node);
        _handlers.OnStopping();
        _machine.Store.Close();
        _context.Telemetry.NodeStops();
        base.PostStop();
    }

    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(failure =>
    {
        _machine.OnFailure(failure);
        return Directive.Stop;
    });

    /// <summary>Ends the previous role, and announces the one whose behaviour the node has just become.</summary>
    /// <param name="role">The new role.</param>
    /// <param name="leader">The leader of the current term, if known.</param>
    /// <param name="why">The reason for the log line and the status; null logs nothing.</param>
    private void Enter(RoleState role, NodeId? leader, string? why)
    {
        _state.Current.Leave(Leaving.Role);
        role = role with { Reason = why ?? _state.Current.Reason };
        if (why is not null)
            Log.Info("{Node} term {Term}: {FromRole} → {Role} ({Reason})", Id, Term.Value, Role.Name(), role.Role.Name(), why);
        _state.Current = role;
        _state.Leader = leader;
        if (leader is not null) _handlers.TransferHandler.EndTransfer();
        if (leader is not null) _handlers.MissingVoters.OnLeader();
        _handlers.Compaction.DeleteReplaced();
        _handlers.Announcer.Publish();
    }

    /// <summary>Wraps a role's behaviour with what all roles have in common.</summary>
    /// <param name="receive">Handles the role's messages; returns false for other messages.</param>
    private UntypedReceive InRole(Func<object, bool> receive) => message => InRole(receive, message);

    /// <summary>Figure 2: Rules for Servers, All Servers.</summary>
    private void InRole(Func<object, bool> receive, object message)
    {
        if (!_handlers.Admission.Admits(message)) return;
        if (message is RaftRpc rpc && rpc.Term > Term && Binds(rpc))
        {
            AdoptTerm(rpc).Invoke(message);
            return;
        }

        if (!receive(message) && !InAnyRole(message)) Unhandled(message);
        _journal.Flush();
        if (_context.Telemetry.Gauges is { AreRead: true } gauges) gauges.Node = _handlers.Inspector.Reading();
    }

    /// <summary>Handles a message that the role has not taken.</summary>
    private bool InAnyRole(object message)
    {
        switch (message)
        {
            case RequestVote request: OnRequestVote(request); return true;
            case RequestPreVote request: OnRequestPreVote(request); return true;
            case RequestState request when MayLend: OnRequestState(request); return true;
            case EntriesLent lent when MayLend: OnEntriesLent(lent.Append); return true;
            case AppendEntries or InstallSnapshot: RefuseOutdated(); return true;
            case Propose propose: _context.Redirect(propose.Proposals.Select(p => p.RequestId)); return true;
            default: return FromStateMachine(message) || FromJournal(message) || _handlers.Receive(message);
        }
    }

    private bool FromStateMachine(object message)
    {
        switch (message)
        {
            case EntriesApplied applied: OnApplied(applied); return true;
            case QueriesAnswered answered: _machine.OnAnswered(answered); return true;
            case Terminated: throw _machine.Failure();
            default: return _handlers.Compaction.Receive(message) || _handlers.Store.Receive(message);
        }
    }

    private void RefuseOutdated() => _send.WhenTermDurable(Sender, new AppendOutdated(Cluster, Id, Term));

    /// <summary>Commits up to <paramref name="index"/> and passes the entries to the state machine (Raft §5.3).</summary>
    private void Commit(LogIndex index, IReadOnlyList<WaitingClient> waiting)
    {
        if (index <= CommitIndex || _machine.IsLost) return;
        var entries = _log.Range(CommitIndex.Next(), index);
        _state.CommitIndex = index;
        _machine.Apply(entries, waiting);
        _handlers.Readmission.CheckReadmission();
        _handlers.Compaction.OnCommitted(entries);
    }

    private void OnApplied(EntriesApplied applied)
    {
        var needed = _machine.NeedsEventsAfter;
        _machine.OnApplied(applied);
        if (needed < _machine.NeedsEventsAfter) _handlers.Compaction.DeleteReplaced();
        _handlers.Compaction.ForgetEntries();
    }

    private void ResetElectionTimer() => Timers.StartSingleTimer(
        ElectionTimeout.Instance, ElectionTimeout.Instance, _election.Start(Now, _handlers.Transfer.Preference));
}
