using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Pattern;
using Akka.Persistence;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Nodes;

/// <summary>
/// Recovers the node from its journal. A node that forgot a vote or an entry can make the cluster lose data, so it refuses a
/// journal with missing or damaged events.
/// </summary>
internal sealed partial class RaftNode
{
    /// <inheritdoc/>
    protected override void OnRecover(object message)
    {
        try
        {
            OnRecovering(message);
        }
        catch (NodeHaltedException) when (_settings.MayBeDropped())
        {
            Log.Warning(
                "{Node} can't use its journal and waits to learn whether group {Group} was dropped.", Id, _settings.Group);
            Context.Stop(Self);
        }
    }

    private void OnRecovering(object message)
    {
        switch (message)
        {
            case RaftEvent e: Replay(e); break;
            case RecoveryCompleted: OnRecovered(); break;
            default: throw Damaged(LastSequenceNr, $"it is a {message.GetType().Name}, which Raft.Akka never writes");
        }
    }

    private void Replay(RaftEvent e)
    {
        if (_replay.LastSequenceNr == 0) _replay.BeginAt(LastSequenceNr);
        if (LastSequenceNr != _replay.LastSequenceNr + 1)
            throw Damaged(_replay.LastSequenceNr + 1, $"it is missing; the next one is event {LastSequenceNr}");
        try
        {
            if (!_replay.IsReplaced(e, _term)) Replay(e, LastSequenceNr);
        }
        catch (Exception impossible) when (impossible is InvalidOperationException or ArgumentOutOfRangeException)
        {
            throw Damaged(LastSequenceNr, impossible.Message);
        }

        _replay.OnReplayed(e, LastSequenceNr);
        _journal.OnRecovering(e, LastSequenceNr);
        _machine.Recovery.OnReplayed(LastSequenceNr - _replay.DeletedTo);
    }

    private void Replay(RaftEvent e, long sequenceNr)
    {
        switch (e)
        {
            case DamagedEvent damaged: throw Damaged(sequenceNr, damaged.Reason);
            case SnapshotPartSaved part: _replay.Add(part, sequenceNr); break;
            case SnapshotEntriesSaved part: _replay.Add(part); break;
            case SnapshotSaved saved when _replay.IsWhole(saved, _term): Replay(saved); break;
            case JournalBegun begun when _replay.LastSequenceNr == 0 || (IsNegotiating && begun.IsSuccessor):
                Replay(begun);
                break;
            case BootstrapPromised promised when IsNegotiating: _negotiation!.Promise(promised.Plan, Now); break;
            case BootstrapWithdrawn withdrawn when IsNegotiating && _negotiation!.Plan?.Cluster == withdrawn.Cluster:
                _negotiation.Drop();
                break;
            case ClusterFormed formed when _replay.LastSequenceNr == 0 || IsNegotiating: Replay(formed); break;
            case TermStarted started when _members.IsFormed && CanFollow(started):
                (_term, _votedFor) = (started.Term, started.VotedFor);
                break;
            case ReadmissionSought sought: Replay(sought); break;
            case ClusterRecovered recovered when _members.IsFormed: _members.Recover(recovered.Cluster); break;
            case Readmitted when _members.AwaitsReadmission: _members.OnReadmitted(); break;
            case EntriesAppended appended when _members.IsFormed && appended.Entries.All(entry => entry.Term <= _term):
                ReplayEntries(appended.Entries);
                if (appended.Head is { } head) _witness?.Keep(head);
                _committedOnDisk = LogIndex.Max(_committedOnDisk, appended.Committed);
                _log.Forget(_settings.LogCacheBytes, _committedOnDisk);
                break;
            case LogTruncated truncated when _members.IsFormed:
                _log.TruncateFrom(truncated.From);
                _members.History.TruncateFrom(truncated.From);
                break;
            default: throw Damaged(sequenceNr, $"{e.GetType().Name} can't follow the events before it");
        }
    }

    /// <summary>Whether the event may follow: terms only increase, and a vote is final in its term (Raft §5.2).</summary>
    private bool CanFollow(TermStarted started) =>
        started.Term > _term || (started.Term == _term && (_votedFor is null || _votedFor == started.VotedFor));

    private void ReplayEntries(IReadOnlyList<LogEntry> entries)
    {
        RequireKeys(isSigned: entries is [{ Link: not null }, ..]);
        RequireGenuine(_witness?.OnEntriesReplayed(entries));
        _log.Append(entries);
        _members.History.Append(entries);
    }

    private bool IsNegotiating => _negotiation is not null && !_members.IsFormed;

    private void Replay(JournalBegun begun)
    {
        RequireOwn(begun.Group, begun.Self.Node);
        BeginJournal(begun.Self, begun.IsSuccessor);
    }

    /// <summary>A journal belongs to one node of one cluster.</summary>
    private void Replay(ClusterFormed formed)
    {
        RequireOwn(formed);
        _members.Form(formed.Cluster, formed.Members ?? ClusterConfiguration.First(formed.Voters, formed.Participants));
    }

    /// <summary>
    /// A journal that lost data continues with a new incarnation; one that was blank belongs to its cluster from here on.
    /// </summary>
    private void Replay(ReadmissionSought sought)
    {
        if (!_members.IsFormed) Replay(sought.Formed);
        _members.SeekReadmission(sought.Self);
    }

    /// <summary>
    /// A complete snapshot replaces all events before its first part (Raft §7), whether they were replayed or are deleted. The
    /// log is the one that the snapshot keeps, changed by the events since the first part.
    /// </summary>
    private void Replay(SnapshotSaved saved)
    {
        RequireOwn(saved.Formed);
        _members.Form(
            saved.Formed.Cluster,
            saved.Formed.Members ?? ClusterConfiguration.First(saved.Formed.Voters, saved.Incarnations));
        if (saved.Self is { } self) BeginJournal(self, isSuccessor: false);
        _members.Restore(saved.AwaitsReadmission);
        (_term, _votedFor) = (saved.Term, saved.VotedFor);
        _log.Restart(saved.Start);
        RequireKeys(isSigned: saved.Signature is not null);
        RequireGenuine(_witness?.OnSnapshotReplayed(saved.Last));
        ReplayEntries(saved.Kept is null ? saved.Entries : _replay.Kept);
        foreach (var e in saved.Kept is null ? [] : _replay.LogEventsSince) Replay(e, LastSequenceNr);
        if (!_log.Contains(saved.Last.Index, saved.Last.Term))
            throw new InvalidOperationException($"its log ends at {_log.LastIndex}, and it replaces entry {saved.Last.Index}");
        _replay.Complete(saved);
        if (saved.Head is { } head) _witness?.Keep(head);
        _committedOnDisk = LogIndex.Max(_committedOnDisk, saved.Last.Index);
    }

    private void RequireOwn(ClusterFormed formed) => RequireOwn(formed.Group, formed.Node);

    /// <summary>Only the journal's last cluster counts: a recovery has changed the id, or is about to.</summary>
    private void RequireOwnCluster() => RequireOwn(
        _settings.ConfiguredClusterId is { } configured && _settings.Recovery is not { Former: null }
            && (DueRecovery?.Cluster ?? Cluster) is var own && own != configured
            ? $"cluster {own}, but raft.cluster-id is {configured}"
            : null);

    /// <summary>The settings name the first members. Once the log has changed them, only the log counts.</summary>
    private void RequireFirstMembers()
    {
        var named = _settings.Members.Select(m => m.Id).ToArray();
        if (named.Length > 0 && !_members.Current.IsChanged && !_members.Voters.ToHashSet().SetEquals(named))
            RequireOwn($"a cluster of {string.Join(", ", _members.Voters)}, but raft.members names {string.Join(", ", named)}");
    }

    private void RequireOwn(GroupId group, NodeId node) => RequireOwn(
        group != _settings.Group ? $"Raft group {group}, but this is group {_settings.Group}"
        : node != Id ? $"node {node}, but this is node {Id}"
        : null);

    private static void RequireOwn(string? foreign)
    {
        if (foreign is not null)
            throw new NodeHaltedException(
                $"the journal belongs to {foreign}. Give the node its own journal or its own settings; nothing was changed.");
    }

    private void OnRecovered()
    {
        if (LastSequenceNr != _replay.LastSequenceNr)
            throw Damaged(_replay.LastSequenceNr + 1, $"it is missing; the journal has events up to {LastSequenceNr}");
        if (_replay.IsBehindDeleted)
            throw Damaged(
                1, $"it is missing, as are all up to {_replay.DeletedTo}, and no complete snapshot replaces them");

        if (_members.IsFormed) RequireOwnCluster();
        else if (_negotiation is null && LastSequenceNr > 0)
            throw new NodeHaltedException("a restore into its journal was cut off. Empty the journal, and restore again.");
        RequireGenuine(_witness?.OnRecovered(_replay.Snapshot, Cluster));
        if (_settings.OnlyReports) Become(UnlessForged(OnlyReport));
        else Start();
    }

    private void Start()
    {
        _machine.Start(Context);
        _replacedTo = _replay.ReplacedTo;
        _journal.OnRecovered(_log.LastIndex, _replay.DeletedTo);
        RestoreRecovered();
        _replay.Release();
        if (!_members.IsFormed)
        {
            BeginNegotiation();
            return;
        }

        RequireFirstMembers();
        if (_settings.JournalLoss is { } loss) SeekReadmission(loss);
        else if (IsReplaced) SeekReadmission("the log names a newer journal of this node");
        if (DueRecovery is null) StartFollowing();
        else BeginNewCluster();
        _journal.Flush();
    }

    /// <summary>Restores the state machine from the snapshot; the entries that it replaces are committed.</summary>
    private void RestoreRecovered()
    {
        if (_replay.Snapshot is not { } snapshot) return;
        _commitIndex = snapshot.Last.Index;
        _snapshots.OnRecovered(snapshot);
        _machine.Restore(snapshot);
    }

    /// <summary>
    /// Applies the entries after the snapshot that were committed when the node stopped, as far as its journal says so.
    /// </summary>
    private void ApplyRecovered()
    {
        ReapplyForgotten();

        // The end of a journal can be lost, and with it entries that an event before them calls committed.
        Commit(LogIndex.Min(_committedOnDisk, _log.LastIndex), []);
    }

    /// <summary>The log does not keep all committed entries in memory; the others are read from the journal again.</summary>
    private void ReapplyForgotten()
    {
        if (_log.InMemoryAfter.Index is var last && last > _commitIndex)
        {
            _machine.Reapply(_commitIndex.Next(), last, _log.OlderTerms(), Verifying(_log.OlderHashes(), _snapshots.Count));
            _commitIndex = last;
        }
    }

    /// <summary>Starts as a follower of its cluster.</summary>
    /// <returns>The follower's behaviour.</returns>
    private UntypedReceive StartFollowing()
    {
        OnMembersChanged();
        CheckReadmission();
        ResetElectionTimer();
        _election.OnLeaderHeard(Now);
        var follower = BecomeFollower(leader: null, why: null);
        ApplyRecovered();
        Log.Info(
            "{Node} term {Term}: started as {Role} in cluster {Cluster} with {Recovered}",
            Id, _term.Value, Name(Role), Cluster, Recovered());
        return follower;
    }

    private string Recovered()
    {
        var log = _log.LastIndex == LogIndex.Zero ? "an empty log" : $"a log up to entry {_log.LastIndex}";
        return _snapshots.Newest is { } snapshot ? $"a snapshot up to entry {snapshot.Last.Index} and {log}" : log;
    }

    /// <inheritdoc/>
    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        var unusable = reason switch
        {
            NodeHaltedException known => known,
            SerializationException or FormatException or IllegalStateException => Damaged(LastSequenceNr + 1, reason.Message),
            _ => null,
        };
        if (unusable is not null) Context.Parent.Tell(unusable);
        else Log.Error(reason, "{Node} could not read its journal after event {Event}.", Id, LastSequenceNr);
    }

    private NodeHaltedException Damaged(long sequenceNr, string problem) => new(
        $"the journal of {PersistenceId} is damaged at sequence number {sequenceNr}: {problem}. {DamagedJournal.Remedy(Id)}");
}
