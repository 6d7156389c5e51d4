using Akka.Actor;
using Raft.Actors.Deciding;
using Raft.Actors.Delivery;
using Raft.Actors.Hibernation;
using Raft.Actors.Proposals;
using Raft.Actors.Protocol;
using Raft.Actors.Readmission;
using Raft.Actors.Reads;
using Raft.Actors.Reconfiguration;
using Raft.Actors.Runtime;
using Raft.Actors.Snapshots;
using Raft.Actors.State;
using Raft.Actors.StateMachines;
using Raft.Actors.Transfers;

namespace Raft.Actors.Nodes;

/// <summary>
/// One term of a leader: its state, and the objects that work for it. This class connects them, each to what it needs and no
/// more, and passes on the messages that Figure 2 does not describe. All of it ends with the role.
/// </summary>
internal sealed class Leadership
{
    private readonly NodeContext _node;
    private readonly IRaftState _state;
    private readonly NodeHandlers _handlers;
    private readonly LeaderTaskEntries? _leaderTasks;
    private readonly FormatGate _gate;

    /// <param name="leader">The state of a leader that was just elected.</param>
    /// <param name="proposals">Its proposals.</param>
    /// <param name="handlers">The handlers of the node.</param>
    /// <param name="onDurable">Commits what it can: an append is on the leader's own disk, or a receipt has come.</param>
    public Leadership(LeaderState leader, ProposalQueue proposals, NodeHandlers handlers, Action<Leadership> onDurable)
    {
        var (node, state, journal, send, _, machine, _) = handlers.Parts;
        var transfer = handlers.Transfer;
        (_node, _state, _handlers) = (node, state, handlers);
        (State, Proposals) = (leader, proposals);
        Snapshots = new SnapshotSender(node, state, leader, journal, send, handlers.Snapshots, handlers.Compaction);
        Replicator = new Replicator(
            node, state, leader, journal, send, handlers.Reader, Snapshots, handlers.Signed, machine, () => onDurable(this));
        Readmission = new LeaderReadmission(node, state, leader, Replicator, transfer, handlers.Readmission);
        Hibernation = new LeaderHibernation(node, state, leader, Replicator, handlers.Hibernation, transfer, Snapshots);
        Effects = new LeaderEffects(node, state, leader, Replicator, machine, transfer, Hibernation);
        Transfer = new LeaderTransfer(node, state, leader, send, transfer, Effects.RecordTime);
        Lease = new LeaderLease(node, state, leader, Transfer);
        ReadLeases = new ReadLeaseGrants(node, state, leader, Lease, Transfer, () => onDurable(this));
        Reads = new LeaderReads(node, state, leader, Replicator, machine, handlers.Queries, Lease, ReadLeases);
        _gate = new FormatGate(node, state, leader, Replicator, machine, transfer, proposals, Hibernation.Interrupt);
        Decisions = machine.Decides ? new CommandRelay(node, state.Cluster, leader, proposals, machine, transfer, _gate) : null;
        handlers.Announcer.Clock = machine.Decides ? leader.Clock : null;
        _leaderTasks =
            machine.HasLeaderTasks ? new LeaderTaskEntries(node, leader, proposals, machine, Hibernation.Interrupt) : null;
        _leaderTasks?.OnElected();
        Intake = new ProposalIntake(node, state, leader, proposals, machine, Reads, transfer, Decisions, _gate);
        Changes =
            new MemberChanges(node, state, leader, Replicator, Transfer, handlers.Inspector, machine.Features, handlers.Growth);
        node.Telemetry.Limits.Add(this, () =>
            [.. proposals.ReadLimits(), Changes.Limit, new(LimitNames.PendingReads, Reads.Count, node.Settings.MaxPendingReads)]);
    }

    public LeaderState State { get; }

    public Replicator Replicator { get; }

    public ProposalIntake Intake { get; }

    public ProposalQueue Proposals { get; }

    /// <summary>Null unless the state machine decides.</summary>
    public CommandRelay? Decisions { get; }

    public LeaderReads Reads { get; }

    public LeaderLease Lease { get; }

    public ReadLeaseGrants ReadLeases { get; }

    public SnapshotSender Snapshots { get; }

    public MemberChanges Changes { get; }

    public LeaderTransfer Transfer { get; }

    public LeaderReadmission Readmission { get; }

    public LeaderHibernation Hibernation { get; }

    public LeaderEffects Effects { get; }

    /// <returns>False for a message that the node has to handle as in any role, too.</returns>
    public bool Receive(object message)
    {
        switch (message)
        {
            case EntriesApplied applied:
                Proposals.OnApplied(applied.LastApplied);
                Effects.OnApplied(applied);
                return false;
            case Decided decided: Decisions?.OnDecided(decided); return true;
            case AppendLeaderCommand task: _leaderTasks?.OnAppend(task); return true;
            case ClientQuery { Consistency: ReadConsistency.Lease } query: Reads.OnLeaseQuery(query); return true;
            case ClientQuery { Consistency: not ReadConsistency.Stale } query: Reads.OnClientQuery(query); return true;
            case RequestReadIndex request when request.Term == _state.Term: Reads.OnRequestReadIndex(request); return true;
            case ReadRoundSlow: Reads.Sender.OnSlow(); return true;
            case TimeRecordDue: Effects.OnTimeRecordDue(); return true;
            case TakeEffects take: Effects.OnTakeEffects(take); return true;
            case GetStatus: _node.Sender.Tell(_handlers.Inspector.LeaderStatus(State)); return true;
            case TransferLeadership request: Transfer.OnTransferLeadership(request); return true;
            case TransferOnShutdown: Transfer.OnTransferOnShutdown(); return true;
            case ChangeMembers request: Changes.OnChangeMembers(request.Change); return true;
            case BootstrapPresence presence when !_state.Members.Current.Contains(presence.From.Node):
                Changes.OnNonMember(presence);
                return false;
            case BootstrapPresence presence: _handlers.Names.WarnIfDuplicate(State, presence.From.Node); return false;
            case RequestPreVote request: _handlers.Names.WarnIfDuplicate(State, request.From); return false;
            default: return ReadLeases.Receive(message);
        }
    }

    /// <summary>Removes and returns the clients whose commands are committed; the state machine answers them.</summary>
    public IReadOnlyList<WaitingClient> DrainCommitted(LogIndex commitIndex)
    {
        var committed = Proposals.DrainCommitted(commitIndex);
        Reads.OnCommitted(committed.Count);
        return committed;
    }

    /// <summary>Gives up what silent followers hold back.</summary>
    public void BeforeHeartbeats()
    {
        Snapshots.GiveUpSnapshots();
        _handlers.Compaction.DeleteReplaced();
        State.ForgetRemoved(_state.Members.History, _state.CommitIndex, _node.Now);
    }

    /// <summary>Continues what waits for time to pass, or may have been lost.</summary>
    public void AfterHeartbeats()
    {
        Reads.ConfirmRounds();
        if (_node.Telemetry.Gauges is { AreRead: true } gauges)
            gauges.Leader = State.Reading(
                Proposals.UnappliedProposals, Reads.Count, _state.Log.LastIndex, _state.CommitIndex, _node.Now);
        ReadLeases.OnHeartbeat();
        Transfer.RevokeReadLeases();
        Transfer.PursueTransfer();
        _handlers.Signed?.ShareHeads();
        Transfer.TransferToPreferred();
        Changes.ContinueChange();
        Decisions?.CheckReaders();
        Decisions?.Continue();
        _leaderTasks?.Continue();
        _gate.Continue();
    }

    /// <summary>Stops the leader's timers and answers all who wait for it.</summary>
    public void End(Leaving leaving)
    {
        Replicator.StopHeartbeatTimer();
        Reads.Sender.End();
        ReadLeases.End();
        _node.Telemetry.Limits.Remove(this);
        Effects.OnSteppedDown();
        Decisions?.OnSteppedDown(leaving);
        _leaderTasks?.OnSteppedDown(leaving);
        _handlers.Announcer.Clock = null;
        Proposals.AnswerAll(_node.Parent, leaving, Reads.Waiting);
        Changes.OnSteppedDown();
        Snapshots.End();
        if (leaving == Leaving.Node) _node.Peers.Signals.BeginEpoch();
    }
}
