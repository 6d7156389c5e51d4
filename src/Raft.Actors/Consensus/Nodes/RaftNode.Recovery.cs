using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Pattern;
using Akka.Persistence;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.Storage;

namespace Raft.Actors.Nodes;

/// <summary>
/// Recovers the node from its journal. A node that forgot a vote or an entry can make the cluster lose data, so it refuses a
/// journal with missing or damaged events.
/// </summary>
internal sealed partial class RaftNode
{
    private JournalOwnership Ownership => new(_settings, _state);

    /// <inheritdoc/>
    protected override void OnRecover(object message)
    {
        try
        {
            OnRecovering(message);
        }
        catch (NodeHaltedException) when (_settings.Attached.MayBeDropped())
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
        if (_replay.LastSequenceNr == 0) _replay.BeginAt(LastSequenceNr, e is JournalBegun);
        if (LastSequenceNr != _replay.LastSequenceNr + 1)
            throw Damaged(_replay.LastSequenceNr + 1, $"it is missing; the next one is event {LastSequenceNr}");
        try
        {
            // A snapshot may not contain these events.
            if (e is RecoveryRepeated met) _handlers.Repetition.OnReplayed(met);
            else if (e is SuccessorNamed named) _members.Successor = named.Cluster;
            else if (!_replay.IsReplaced(e, Term)) Replay(e, LastSequenceNr);
        }
        catch (Exception impossible) when (impossible is InvalidOperationException or ArgumentOutOfRangeException)
        {
            throw Damaged(LastSequenceNr, impossible.Message);
        }

        _replay.OnReplayed(e, LastSequenceNr);
        _journal.OnRecovering(e, LastSequenceNr);
        _machine.Recovery.OnReplayed(LastSequenceNr - _replay.DeletedTo);
        _settings.Attached.OnStartProgress?.Invoke();
    }

    private void Replay(RaftEvent e, long sequenceNr)
    {
        switch (e)
        {
            case DamagedEvent damaged: throw Damaged(sequenceNr, damaged.Reason);
            case SnapshotPartSaved part: _replay.Add(part, sequenceNr); break;
            case SnapshotEntriesSaved part: _replay.Add(part); break;
            case SnapshotSaved saved when _replay.IsWhole(saved, Term): Replay(saved); break;
            case JournalBegun begun when _replay.LastSequenceNr == _replay.DeletedTo
                || (_handlers.Bootstrap.IsNegotiating && begun.IsSuccessor):
                Replay(begun);
                break;
            case BootstrapPromised or BootstrapWithdrawn when _handlers.Bootstrap.TryReplay(e): break;
            case ClusterFormed formed when _replay.LastSequenceNr == 0 || _handlers.Bootstrap.IsNegotiating:
                Replay(formed, formed.Participants);
                break;
            case TermStarted started when _members.IsFormed && CanFollow(started):
                (_state.Term, _state.VotedFor) = (started.Term, started.VotedFor);
                break;
            case ReadmissionSought sought: Replay(sought); break;
            case ClusterRecovered(var cluster, var number) when _members.IsFormed: _members.Recover(cluster, number); break;
            case Readmitted when _members.AwaitsReadmission: _members.OnReadmitted(); break;
            case RestoreContinued next when _state.IsRestoreCutOff: _handlers.Forgotten.OnReplayed(next); break;
            case RestoreCompleted restore when _state.IsRestoreCutOff: _handlers.NewCluster.OnReplayed(restore); break;
            case EntriesAppended appended when _members.IsFormed && appended.Entries.All(entry => entry.Term <= Term):
                ReplayEntries(appended.Entries);
                _handlers.Signed?.Keep(appended.Head);
                _state.CommittedOnDisk = LogIndex.Max(_state.CommittedOnDisk, appended.Committed);
                _log.Forget(_settings.LogCacheBytes, _state.CommittedOnDisk, _machine.Store.OnForgotten);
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
        started.Term > Term || (started.Term == Term && (VotedFor is null || VotedFor == started.VotedFor));

    private void ReplayEntries(IReadOnlyList<LogEntry> entries)
    {
        if (entries.FirstOrDefault(entry => !Enum.IsDefined(entry.Kind)) is { } unknown)
            throw new NodeHaltedException($"entry {unknown.Index} of its journal needs a newer release. Start it with that one.");
        Ownership.RequireKeys(isSigned: entries is [{ Link: not null }, ..]);
        _handlers.Signed?.OnEntriesReplayed(entries);
        _log.Append(entries);
        _members.History.Append(entries);
    }

    private void Replay(JournalBegun begun)
    {
        Ownership.RequireOwn(begun.Group, begun.Self.Node);
        _handlers.Bootstrap.BeginJournal(begun.Self, begun.IsSuccessor);
    }

    private void Replay(ClusterFormed formed, IReadOnlyList<Incarnation> journals)
    {
        Ownership.RequireOwn(formed.Group, formed.Node);
        var members = formed.Members ?? ClusterConfiguration.First(formed.Voters, journals);
        _members.Form(formed.Cluster, members, formed.RecoveryNumber);
        _members.Successor = formed.Successor ?? _members.Successor;
    }

    /// <summary>
    /// A journal that lost data continues with a new incarnation; one that was blank belongs to its cluster from here on.
    /// </summary>
    private void Replay(ReadmissionSought sought)
    {
        if (!_members.IsFormed) Replay(sought.Formed, sought.Formed.Participants);
        _members.SeekReadmission(sought.Self);
    }

    /// <summary>
    /// A complete snapshot replaces all events before its first part (Raft §7), whether they were replayed or are deleted. The
    /// log is the one that the snapshot keeps, changed by the events since the first part.
    /// </summary>
    private void Replay(SnapshotSaved saved)
    {
        Replay(saved.Formed, saved.Incarnations);
        if (saved.Self is { } self) _handlers.Bootstrap.BeginJournal(self, isSuccessor: false);
        _members.Restore(saved.AwaitsReadmission);
        (_state.IsRestoreCutOff, _state.DueRestore) = (saved.IsBase, null);
        (_state.Term, _state.VotedFor) = (saved.Term, saved.VotedFor);
        _log.Restart(saved.Start);
        Ownership.RequireKeys(isSigned: saved.Signature is not null);
        _handlers.Signed?.OnSnapshotReplayed(saved.Last);
        ReplayEntries(saved.Kept is null ? saved.Entries : _replay.Kept);
        foreach (var e in saved.Kept is null ? [] : _replay.LogEventsSince) Replay(e, LastSequenceNr);
        if (!_log.Contains(saved.Last.Index, saved.Last.Term))
            throw new InvalidOperationException($"its log ends at {_log.LastIndex}, and it replaces entry {saved.Last.Index}");
        _replay.Complete(saved);
        _handlers.Signed?.Keep(saved.Head);
        _state.CommittedOnDisk = LogIndex.Max(_state.CommittedOnDisk, saved.Last.Index);
    }

    private void OnRecovered()
    {
        if (LastSequenceNr != _replay.LastSequenceNr)
            throw Damaged(_replay.LastSequenceNr + 1, $"it is missing; the journal has events up to {LastSequenceNr}");
        if (_replay.IsBehindDeleted)
            throw Damaged(
                1, $"it is missing, as are all up to {_replay.DeletedTo}, and no complete snapshot replaces them");

        if (_members.IsFormed) Ownership.RequireOwnCluster();
        if (_members.IsFormed ? _state.IsRestoreCutOff : !_handlers.Bootstrap.IsNegotiating && LastSequenceNr > 0)
            throw new NodeHaltedException("a restore into its journal was cut off. Empty the journal, and restore again.");
        _handlers.Signed?.OnRecovered(_replay.Snapshot);
        if (_settings.OnlyReports) BeginReporting();
        else Start();
    }

    /// <inheritdoc/>
    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        var unusable = reason switch
        {
            NodeHaltedException known => known,
            _ when reason.GetBaseException() is OutOfMemoryException => null,
            SerializationException or FormatException or IllegalStateException => Damaged(LastSequenceNr + 1, reason.Message),
            _ => null,
        };
        if (unusable is null) Log.Error(reason, "{Node} could not read its journal after event {Event}.", Id, LastSequenceNr);
        Context.Parent.Tell(unusable ?? (object)new JournalFailed(reason));
    }

    private NodeHaltedException Damaged(long sequenceNr, string problem) => new(
        $"the journal of {PersistenceId} is damaged at sequence number {sequenceNr}: {problem}. {DamagedJournal.Remedy(Id)}");
}
