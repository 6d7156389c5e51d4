using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Log;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Quorums;
using Raft.Actors.Serialization;
using Raft.Actors.Signing;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;
using Raft.Actors.Telemetry;
using Raft.Actors.Watching;

namespace Raft.Actors.Nodes;

/// <summary>
/// One Raft node (Raft, Figure 2): its role, term, vote, log and commit index. Each role is a behaviour in a file of its own,
/// which <see cref="BecomeFollower"/>, <see cref="BecomeCandidate"/> and <see cref="BecomeLeader"/> enter with <c>Become</c>.
/// This file has what all roles share, and all fields; state with fields of its own is an object. The node is event-sourced: it
/// writes only through its <see cref="DurableJournal"/>, and <c>RaftNode.Recovery.cs</c> reads the journal.
/// </summary>
internal sealed partial class RaftNode : JournalOnlyActor, IWithTimers
{
    private readonly RaftSettings _settings;
    private readonly IPeers _peers;
    private readonly NodeTelemetry _telemetry;
    private readonly DurableJournal _journal;
    private readonly JournalReplay _replay;
    private readonly StateMachineLink _machine;
    private readonly NodeSnapshots _snapshots;
    private readonly LogWitness? _witness;
    private readonly RoleNews _news = new();
    private readonly ClusterMembers _members;
    private readonly ElectionTimer _election;
    private readonly LeadershipTransfer _transfer;
    private readonly UnusedNumbers _numbers;
    private readonly SharedByNodes _shared;
    private readonly HashSet<string> _warnings = [];

    private Term _term = Term.Zero;
    private NodeId? _votedFor;
    private readonly RaftLog _log = new();
    private LogIndex _commitIndex = LogIndex.Zero;

    /// <summary>
    /// The commit index that the journal contains. A leader that contradicts an entry up to there has lost committed entries.
    /// </summary>
    private LogIndex _committedOnDisk = LogIndex.Zero;

    /// <summary>The newest snapshot replaces the events up to this one.</summary>
    private long _replacedTo;

    private RoleState _current = new(RaftRole.Follower);
    private NodeId? _leader;

    /// <summary>The bootstrap negotiation of a node without a cluster; null in a journal from before there was one.</summary>
    private BootstrapNegotiation? _negotiation;

    /// <param name="settings">The node's settings.</param>
    /// <param name="peers">Reaches the other nodes.</param>
    /// <param name="stateMachine">Creates an empty state machine; called once, at the start.</param>
    /// <param name="changes">Receives what the state machine publishes.</param>
    /// <param name="random">Draws election timeouts and unique numbers.</param>
    /// <param name="telemetry">Measures the node.</param>
    /// <param name="shared">What the node shares with those of other groups in this process.</param>
    public RaftNode(
        RaftSettings settings,
        IPeers peers,
        Func<IStateMachine> stateMachine,
        ChangeLog changes,
        Random random,
        NodeTelemetry telemetry,
        SharedByNodes shared)
    {
        _settings = settings;
        _peers = peers;
        _telemetry = telemetry;
        _journal = new DurableJournal(this, new JournalLimits(
            settings.MaxAppendEntries,
            settings.MaxAppendBytes,
            settings.MaxPendingBytes,
            StallTimeout: settings.ElectionTimeoutMax,
            CallTimeout: settings.JournalTimeout));
        _machine = new StateMachineLink(
            settings, telemetry, _journal, stateMachine, new RecoveryLog(settings.NodeId, Log, () => Now), changes);
        _snapshots = new NodeSnapshots(
            settings, telemetry, _machine.WriteSnapshot, new SnapshotTurn(shared.Turns, Self, random), Context.Parent);
        _shared = shared;
        _witness = settings.Keys is { } keys ? new LogWitness(settings.NodeId, settings.Group, keys, _log) : null;
        _replay = new JournalReplay(isSigned: _witness is not null);
        _members = new ClusterMembers(settings.NodeId, settings.Members.Select(m => m.Id), MembersCodec.Decode);
        _election = new ElectionTimer(settings.ElectionTimeoutMin, settings.ElectionTimeoutMax, random);
        _transfer = new LeadershipTransfer(settings);
        _numbers = new UnusedNumbers(random);
        PersistenceId = settings.PersistenceId;
    }

    /// <inheritdoc/>
    public override string PersistenceId { get; }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    private NodeId Id => _settings.NodeId;

    private ClusterId Cluster => _members.Cluster;

    /// <summary>The time on this node's monotonic clock.</summary>
    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    /// <summary>The other voters, the old and the new ones while they change.</summary>
    private IEnumerable<NodeId> Others => _members.Current.VoterIds.Union(_members.Current.OutgoingIds).Where(v => v != Id);

    /// <summary>No message arrives here: Akka.Persistence holds them back until the recovery has chosen a behaviour.</summary>
    protected override void OnCommand(object message) => Unhandled(message);

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _current.Leave(Leaving.Node);
        EndTransfer(isStopping: true);
        _snapshots.OnStopping();
        _shared.Bootstraps.End(_settings.Group);
        _telemetry.NodeStops();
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
        _current.Leave(Leaving.Role);
        role = role with { Reason = why ?? _current.Reason };
        if (why is not null)
            Log.Info("{Node} term {Term}: {FromRole} → {Role} ({Reason})", Id, _term.Value, Name(Role), Name(role.Role), why);
        _current = role;
        _leader = leader;
        if (leader is not null) EndTransfer();
        DeleteReplaced();
        PublishRole();
    }

    /// <summary>Wraps a role's behaviour with what all roles have in common.</summary>
    /// <param name="receive">Handles the role's messages; returns false for other messages.</param>
    private UntypedReceive InRole(Func<object, bool> receive) => UnlessForged(message => InRole(receive, message));

    private void InRole(Func<object, bool> receive, object message)
    {
        var rpc = message as RaftRpc;
        if (rpc is not null && !IsAdmitted(rpc)) return;
        if (_election.IsSuspended) WakeUpFor(message);
        if (rpc is not null)
        {
            _peers.Heard(rpc.From);
            if (!RemembersAll(rpc) && IsAnswer(rpc)) return;
            if (rpc.Term > _term && Binds(rpc))
            {
                AdoptTerm(rpc).Invoke(message);
                return;
            }
        }

        if (IsForAnotherCluster(message)) return;
        if (!receive(message) && !InAnyRole(message)) Unhandled(message);
        _journal.Flush();
        if (_telemetry.Gauges.AreRead) _telemetry.Gauges.Node = Reading();
    }

    private bool InAnyRole(object message)
    {
        switch (message)
        {
            case RequestVote request: OnRequestVote(request); return true;
            case RequestPreVote request: OnRequestPreVote(request); return true;
            case AppendEntries or InstallSnapshot: RefuseOutdated(); return true;
            case JournalForgot forgot: OnJournalForgot(forgot); return true;
            case RaftRpc: return true;
            case FindLeader: OnFindLeader(); return true;
            case Propose propose: Redirect(propose.Proposals.Select(p => p.RequestId)); return true;
            case ClientQuery { Consistency: ReadConsistency.Stale } query: AnswerNow(query); return true;
            case ClientQuery query: Redirect(query.Queries.Select(q => q.RequestId)); return true;
            case QueriesAnswered answered: _machine.OnAnswered(answered); return true;
            case EntriesApplied applied: OnApplied(applied); return true;
            case PartRestored: _machine.OnPartRestored(); return true;
            case SnapshotPart part: OnSnapshotPart(part); return true;
            case SnapshotTurnCame: _snapshots.OnTurn(); return true;
            case SnapshotFailed failed: _snapshots.OnFailed(failed, Now); return true;
            case JournalDeadline deadline: _journal.OnDeadline(deadline); return true;
            case ReplayedMessage replayed: OnReplayed(replayed.Persistent); return true;
            case RecoverySuccess: OnReplayEnded(); return true;
            case ReplayMessagesFailure failure: OnReplayFailed(failure.Cause); return true;
            case DeletionDue: _journal.OnDeletionDue(); return true;
            case DeleteMessagesSuccess deleted: _journal.OnDeleted(deleted.ToSequenceNr); return true;
            case DeleteMessagesFailure failure: OnDeleteFailed(failure.Cause); return true;
            case TransferLeadership transfer: PassOn(transfer); return true;
            case TransferOnShutdown: OnTransferOnShutdown(); return true;
            case ChangeMembers request: PassOn(request); return true;
            case TransferDeadline: EndTransfer(); return true;
            case BootstrapMessage bootstrap: OnBootstrapMessage(bootstrap); return true;
            case TakeSnapshot: _snapshots.OnTakeSnapshot(Sender, _commitIndex, Now); return true;
            case ReadSnapshot read: OnReadSnapshot(read); return true;
            case LeaseLeadership: Answer(LeadershipLease.None); return true;
            case TakeEffects: Answer(new DueEffects([], NextIn: null)); return true;
            case GetStatus: Sender.Tell(Status()); return true;
            case GetLog page: OnGetLog(page); return true;
            case HeadsSeen seen: OnHeadsSeen(seen); return true;
            case Links.WakeUp: return true;
            case Terminated: throw _machine.Failure();
            default: return false;
        }
    }

    private void RefuseOutdated() => SendWhenTermDurable(Sender, new AppendOutdated(Cluster, Id, _term));

    /// <summary>Whether an RPC is an answer that promises something; requests promise nothing.</summary>
    private static bool IsAnswer(RaftRpc rpc) =>
        rpc is AppendAccepted or AppendRejected or SnapshotReceived or VoteGranted or PreVoteGranted;

    private bool IsAdmitted(RaftRpc rpc)
    {
        if (rpc is RpcRefused refused)
        {
            // A new node refuses messages until it has heard that it was added.
            if (!_members.Current.IsLearner(refused.From))
                WarnOnce($"{refused.From} refused a message of this node: {refused.Reason}");
            if (refused.IsRemoved && refused.Cluster == Cluster) OnToldRemoved();
            if (refused.IsAlone) ClaimMember(refused.From);
            return false;
        }

        var isStranger = IsStranger(rpc);
        var problem =
            rpc.Cluster != Cluster ? $"it belongs to cluster {rpc.Cluster}, but this is cluster {Cluster}"
            : rpc.From == Id ? $"its sender calls itself {Id}, as this node does"
            : isStranger ? $"{rpc.From} is not a member of this group"
            : RpcGuard.Problem(rpc, _term);
        if (problem is null) return true;

        var reason = $"{rpc.GetType().Name} from {rpc.From} was refused by {Id}: {problem}.";
        WarnOnce(reason);
        Sender.Tell(new RpcRefused(Cluster, Id, _term, reason)
        {
            IsRemoved = isStranger && rpc is RequestVote or RequestPreVote
                && _members.Current.IsChanged && _members.History.ChangedAt <= _commitIndex,
            IsAlone = _members.IsAlone,
        });
        return false;
    }

    /// <summary>Logs each distinct warning once, because a misconfigured peer repeats its messages many times a second.</summary>
    private void WarnOnce(string warning)
    {
        const int Limit = 64;
        if (_warnings.Count < Limit && _warnings.Add(warning)) Log.Warning(warning);
    }

    /// <summary>Refuses a request for another cluster, which came through a wrong address.</summary>
    private bool IsForAnotherCluster(object message)
    {
        if (message is not IClusterRequest { Cluster: { } wanted } || wanted == Cluster) return false;
        WarnOnce(
            $"A {message.GetType().Name} for cluster {wanted} from {Sender.Path.Address} was refused by {Id} of cluster "
            + $"{Cluster}: a list of addresses or seed nodes there names this node.");
        var why = $"it belongs to cluster {Cluster}, but the request is for cluster {wanted}";
        UnavailableNode.Answer(message, Sender, Context.Parent, Id, why);
        return true;
    }

    private void OnFindLeader()
    {
        _news.OnAsked(Sender);
        Answer(WhoLeads());
    }

    private LeaderIs WhoLeads() =>
        new(_leader == Id, LeaderPath(), _term) { Cluster = Cluster, Voters = _members.Voters.Length };

    private void Redirect(IEnumerable<long> requestIds) =>
        Answer(new ClientReplies([.. requestIds.Select(id => new NotLeader(id))]));

    /// <summary>
    /// Answers a client in the supervisor's name. That reference stays valid when this node restarts, and the supervisor answers
    /// in the meantime.
    /// </summary>
    private void Answer(object reply) => Sender.Tell(reply, Context.Parent);

    private string? LeaderPath() =>
        _leader is { } leader && leader != Id && _peers[leader] is var node && !node.IsNobody()
            ? node.Path.ToSerializationFormat()
            : null;

    private void AnswerNow(ClientQuery query)
    {
        var admitted = new List<Query>();
        Admit(query, (_, query) =>
        {
            if (!_machine.HasRoom(admitted.Count)) return false;
            admitted.Add(query);
            return true;
        });
        if (admitted.Count > 0) _machine.Answer(Sender, admitted);
    }

    /// <summary>Admits queries up to the limit and refuses the others.</summary>
    private void Admit(ClientQuery request, Func<IActorRef, Query, bool> tryAdd)
    {
        List<ClientReply>? refusals = null;
        foreach (var query in request.Queries)
        {
            if (!_machine.HasRoom() || !tryAdd(Sender, query))
                (refusals ??= []).Add(new Overloaded(query.RequestId));
        }

        if (refusals is not null) Answer(new ClientReplies(refusals));
    }

    private void StartTerm(Term term, NodeId? votedFor)
    {
        _term = term;
        _votedFor = votedFor;
        _journal.Append(new TermStarted(term, votedFor));
    }

    /// <returns>Whether the entries change the members.</returns>
    private bool AppendToLog(IReadOnlyList<LogEntry> entries, SignedHead? head)
    {
        _log.Append(entries);
        _journal.Append(new EntriesAppended(entries) { Head = head });
        if (head is not null) _witness!.Keep(head);
        if (!_members.History.Append(entries)) return false;
        OnMembersChanged();
        return true;
    }

    private void TruncateLog(LogIndex from)
    {
        _log.TruncateFrom(from);
        _members.History.TruncateFrom(from);
        _journal.Append(new LogTruncated(from));
    }

    /// <summary>Commits up to <paramref name="index"/> and passes the entries to the state machine (Raft §5.3).</summary>
    private void Commit(LogIndex index, IReadOnlyList<WaitingClient> waiting)
    {
        if (index <= _commitIndex) return;
        var entries = _log.Range(_commitIndex.Next(), index);
        _commitIndex = index;
        _machine.Apply(entries, waiting);
        CheckReadmission();
        _snapshots.OnCommitted(entries, isLeader: Role == RaftRole.Leader, Now);
    }

    private void OnApplied(EntriesApplied applied)
    {
        var needed = _machine.NeedsEventsAfter;
        _machine.OnApplied(applied);
        if (needed < _machine.NeedsEventsAfter) DeleteReplaced();
        ForgetEntries();
    }

    private void ResetElectionTimer() => Timers.StartSingleTimer(
        ElectionTimeout.Instance, ElectionTimeout.Instance, _election.Start(Now, _transfer.Preference));

    private void PublishRole()
    {
        var changed = new RoleChanged(_settings.Group, Id, Role, _term, _leader);
        if (!_news.Record(changed)) return;
        Context.System.EventStream.Publish(changed);
        Context.Parent.Tell(changed);
        if (_leader is not null) _news.TellClients(WhoLeads(), Context.Parent);
    }

    private static string Name(RaftRole role) => role switch
    {
        RaftRole.Follower => "follower",
        RaftRole.Candidate => "candidate",
        _ => "leader",
    };
}
