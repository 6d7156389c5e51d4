using Akka.Actor;
using Akka.Event;
using Raft.Actors.Bootstrapping;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;

namespace Raft.Actors.Nodes;

/// <summary>
/// A node that has read its journal starts as a follower (Raft §5.2), unless it has to bootstrap or to force a cluster first.
/// </summary>
internal sealed partial class RaftNode
{
    /// <inheritdoc/>
    public UntypedReceive StartFollowing()
    {
        _context.LearnAddresses(_members.Current);
        _handlers.Readmission.CheckReadmission();
        _election.OnStarted(Now, _settings.IsPreVoteOn && Term > Term.Zero && !_members.WasAlwaysAlone);
        ResetElectionTimer();
        if (_settings.IsPreVoteOn && _members.WasAlwaysAlone)
            Timers.StartSingleTimer(ElectionTimeout.Instance, ElectionTimeout.Instance, TimeSpan.Zero);
        _state.Startup.LeaderDueAt = Now + (2 * _settings.ElectionTimeoutMax);
        var follower = BecomeFollower(leader: null, why: null);
        ApplyRecovered();
        _handlers.Store.MoveState();
        Log.Info(
            "{Node} term {Term}: started as {Role} in cluster {Cluster} with {Recovered}",
            Id, Term.Value, Role.Name(), Cluster, Recovered());
        return follower;
    }

    /// <inheritdoc/>
    public void StopServing(string reason)
    {
        // A halt may end the process, so it waits for the disk. If the write fails, the node stays down nevertheless.
        Context.Parent.Tell(new StayDown(reason));
        Become(message =>
        {
            if (message is IClusterRequest or GetStatus) UnavailableNode.Answer(message, Sender, Context.Parent, Id, reason);
            else FromJournal(message);
        });
        _journal.WhenDurable(() =>
        {
            Context.Parent.Tell(new NodeHaltedException($"{reason}."));
            Context.Stop(Self);
        });
        _journal.Flush();
    }

    private void Start()
    {
        if (_members.IsFormed) _handlers.NewCluster.WarnIfRefused();
        if (_handlers.Repetition.WhyStopped is { } reason) throw new NodeHaltedException($"{reason}.");
        _machine.Start(Context, _context.Numbers);
        _handlers.Compaction.OnRecovered(_replay.ReplacedTo);
        _journal.OnRecovered(_log.LastIndex, _replay.DeletedTo);
        RestoreRecovered();
        _replay.Release();
        _machine.Store.OnRecovered();
        if (!_members.IsFormed)
        {
            _handlers.Bootstrap.BeginNegotiation();
            if (_state.DueRecovery is { BeginsEmpty: true }) BeginNewCluster();
            else Negotiate();
            _journal.Flush();
            return;
        }

        Ownership.RequireFirstMembers();
        if (_settings.JournalLoss is { } loss) _handlers.Readmission.Seek(loss);
        else if (IsBehindItsStore) _handlers.Readmission.Seek(
            $"it lacks or contradicts entry {_machine.Store.Ahead?.Last.Index ?? CommitIndex} of a state store");
        else if (_handlers.Readmission.IsReplaced) _handlers.Readmission.Seek("the log names a newer journal of this node");
        else _handlers.Readmission.WarnIfStillWaiting();
        if (_state.DueRecovery is null) StartFollowing();
        else BeginNewCluster();
        _journal.Flush();
    }

    /// <summary>
    /// Whether a store shows that the journal is an old copy. A store without further proof may also be a snapshot that had just
    /// arrived, so that proves it only for a sole voter. Other voters notice the loss by themselves. A sole member without a
    /// state can't serve anyway, and records nothing: the store may be the wrong one, and nobody could readmit the node.
    /// </summary>
    private bool IsBehindItsStore => !_members.AwaitsReadmission
        && !(_machine.IsLost && _members.Current.All.All(member => member.Node == Id))
        && (_machine.Store.HasOutrunJournal || (_machine.Store.Ahead is not null && !_members.OtherVoters.Any()));

    /// <summary>Restores the state machine from its store or the snapshot; the entries in those are committed.</summary>
    private void RestoreRecovered()
    {
        var opened = _replay.Snapshot is null ? null : _machine.Store.Open(_replay.Snapshot);
        if (_members.IsFormed) _machine.Store.FindAhead();
        if (_state.DueRecovery is not null && _machine.Store.Ahead is { Last: var last })
        {
            _handlers.NewCluster.ContinueFromStore(last);
            return;
        }

        if (_replay.Snapshot is not { } snapshot) return;
        _state.CommitIndex = _machine.Recover(snapshot, opened);
        _state.CommittedOnDisk = LogIndex.Max(_state.CommittedOnDisk, CommitIndex);
        _handlers.Snapshots.OnRecovered(snapshot, CommitIndex > snapshot.Last.Index ? _replay.EntryBytes : 0);
        if (!_machine.IsLost) return;
        _state.CommitIndex = LogIndex.Min(_state.CommittedOnDisk, _log.LastIndex);
        _handlers.Store.OnLost();
    }

    /// <summary>
    /// Applies the entries after the snapshot that were committed when the node stopped, as far as its journal says so.
    /// </summary>
    private void ApplyRecovered()
    {
        _state.CommitIndex = _handlers.Forgotten.Reapply();

        // The end of a journal can be lost, and with it entries that an event before them calls committed.
        Commit(LogIndex.Min(_state.CommittedOnDisk, _log.LastIndex), []);
    }

    private void CatchUpTo(LogIndex commit)
    {
        _state.Startup.Advance(LastApplied, DurableIndex);
        _state.Startup.Learn(Term, commit);
    }

    private string Recovered()
    {
        var log = _log.LastIndex == LogIndex.Zero ? "an empty log" : $"a log up to entry {_log.LastIndex}";
        return _handlers.Snapshots.Newest is { } snapshot ? $"a snapshot up to entry {snapshot.Last.Index} and {log}" : log;
    }

    private void Negotiate()
    {
        Become(Negotiating);
        _handlers.Bootstrap.Receive(BootstrapTick.Instance);
    }

    private void Negotiating(object message)
    {
        if (_handlers.Admission.IsForged(message)) return;
        if (message is Terminated) throw _machine.Failure();
        if (message is JournalDeadline deadline) _journal.OnDeadline(deadline);
        else _handlers.Bootstrap.Receive(message);
        _journal.Flush();
    }

    private void BeginNewCluster()
    {
        Become(SavingState);
        _state.CommitIndex = _handlers.Forgotten.Reapply();
        _handlers.NewCluster.Begin();
    }

    /// <summary>Other messages than those of the journal and the state machine wait, as during the replay.</summary>
    private void SavingState(object message)
    {
        if (message is SnapshotFailed failed) throw _handlers.NewCluster.WithoutSnapshot(failed.Reason);
        if (!FromStateMachine(message) && !FromJournal(message)) Stash.Stash();
        else if (message is not JournalDeadline) _settings.Attached.OnStartProgress?.Invoke();
        _journal.Flush();
    }

    private void ServeNewCluster()
    {
        StartFollowing();
        Stash.UnstashAll();
    }

    /// <summary>Whether the node still has its state decides whether a recovery can continue from it.</summary>
    private void BeginReporting()
    {
        Become(OnlyReporting);
        if (!_members.IsFormed || _machine.Store.Folder is null) return;
        if (_replay.Snapshot is { } snapshot) _machine.Store.Open(snapshot);
        _machine.Store.FindAhead();
        _machine.Store.Close();
    }

    /// <summary>A node that only verifies its journal says what it has found there, and writes nothing.</summary>
    private void OnlyReporting(object message)
    {
        if (!_handlers.Admission.IsForged(message) && message is GetStatus)
            Sender.Tell(_handlers.Inspector.Verification(_replay.Snapshot));
    }
}
