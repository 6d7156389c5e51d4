using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Membership;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;

namespace Raft.Actors.Backups;

/// <summary>
/// Writes a snapshot to the empty journal of a node, as the node itself would have written it. Each message is answered when its
/// events are on disk.
/// </summary>
/// <param name="settings">The settings of the node.</param>
/// <param name="snapshot">The header of the backup.</param>
/// <param name="numbers">Draws the ids of the new cluster and journal.</param>
internal sealed class SnapshotImport(RaftSettings settings, SnapshotBytes snapshot, UnusedNumbers numbers)
    : JournalOnlyActor
{
    private LogPoint _last = snapshot.Last;
    private long _offset;

    /// <summary>The newest event, if it completes an import of this backup.</summary>
    private SnapshotSaved? _imported;

    /// <summary>Whether a node has used the journal. Parts without a snapshot are those of an import that was cut off.</summary>
    private bool _isUsed;
    private JournalUse _use;
    private IActorRef? _clearing;

    /// <inheritdoc/>
    public override string PersistenceId { get; } = settings.PersistenceId;

    /// <inheritdoc/>
    protected override void OnRecover(object message)
    {
        if (message is RecoveryCompleted) return;
        _imported = !_isUsed && message is SnapshotSaved saved && IsImport(saved) ? saved : null;
        _isUsed |= message is not SnapshotPartSaved;
        _use = _use.After(message);
    }

    /// <inheritdoc/>
    protected override void OnCommand(object message)
    {
        if (message is Find find && (_imported is not null || !_isUsed))
        {
            Sender.Tell(_imported is null ? Akka.Done.Instance : Found(_imported, find.Wanted));
        }
        else if (message is Clear clear && _use is JournalUse.Blank or JournalUse.CutOff or JournalUse.Restored)
        {
            (_isUsed, _clearing) = (false, Sender);
            if (LastSequenceNr == 0 || clear.OnlyChecks) Sender.Tell(Akka.Done.Instance);
            else DeleteMessages(LastSequenceNr);
        }
        else if (message is DeleteMessagesSuccess or DeleteMessagesFailure)
        {
            _clearing.Tell(message is DeleteMessagesFailure failure ? new Status.Failure(failure.Cause) : Akka.Done.Instance);
        }
        else if (_isUsed)
        {
            var problem = new IOException($"The journal of {settings.NodeId} is not empty. Nothing was changed.");
            Sender.Tell(new Status.Failure(problem));
        }
        else if (message is Renumber renumber)
        {
            // A node halts on parts without a snapshot, instead of taking the journal for a blank one.
            _last = renumber.Start;
            Persist<RaftEvent>(new SnapshotPartSaved(_last.Index, Offset: 0, new byte[1]), _ => Sender.Tell(Akka.Done.Instance));
        }
        else if (message is ReadOnlyMemory<byte> bytes)
        {
            var part = new SnapshotPartSaved(_last.Index, _offset, bytes);
            _offset += bytes.Length;
            Persist<RaftEvent>(part, _ => Sender.Tell(Akka.Done.Instance));
        }
        else if (message is RaftEvent[] events)
        {
            PersistAll(events, _ => { });
            DeferAsync(Akka.Done.Instance, done => Sender.Tell(done));
        }
        else if (message is Complete complete)
        {
            Persist<RaftEvent>(Saved(complete), _ => Sender.Tell(Akka.Done.Instance));
        }
        else
        {
            Unhandled(message);
        }
    }

    /// <inheritdoc/>
    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        Sender.Tell(new Status.Failure(cause));

    /// <inheritdoc/>
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        Sender.Tell(new Status.Failure(cause));

    private object Found(SnapshotSaved saved, ClusterRecovery wanted)
    {
        if (saved.Last.Index.Value < wanted.IndexFloor || saved.Last.Term.Value < wanted.TermFloor)
            return new Status.Failure(new IOException(
                $"The journal of {settings.NodeId} already has this backup, below the floor. Nothing was changed: empty it."));
        var (imported, others) = (saved.Formed, wanted.Others);
        NodeId[] members = [.. imported.Members?.All.Select(member => member.Node) ?? imported.Voters];
        return members.ToHashSet().SetEquals(others.Append(settings.NodeId))
            ? imported.Cluster
            : new Status.Failure(new IOException(
                $"The journal of {settings.NodeId} already has this backup, with the members {string.Join(", ", members)}. "
                + "Nothing was changed: name those members, or empty the journal."));
    }

    /// <summary>The node is the only voter of a new cluster.</summary>
    private SnapshotSaved Saved(Complete complete)
    {
        var self = new Incarnation(settings.NodeId, numbers.Next() + 1);
        var cluster = complete.Recovery?.Cluster ?? numbers.NextClusterId();
        var members = complete.Recovery is { } recovery ? MembersPlan.Recover(self, recovery.Others) : null;
        var formed = new ClusterFormed(cluster, settings.Group, self.Node, members is null ? [self.Node] : []);
        var head = new Head(Claim.Snapshot, cluster, settings.Group, self.Node, _last.Term, _last, complete.State);
        return new SnapshotSaved(
            formed with { Members = members }, self, _last.Term, VotedFor: null, _last, _offset, _last, Entries: [])
        {
            Hash = complete.Hash,
            IsBase = complete.LastTerm is not null,
            IsRestoredAlone = complete.IsAlone,
            Term = complete.LastTerm ?? _last.Term,
            Incarnations = [self],
            Signature = settings.Keys?.Sign(head),
        };
    }

    private bool IsImport(SnapshotSaved saved) =>
        saved is { Kept: null, Formed.RecoveryNumber: 0 } && saved.Hash == snapshot.Hash && saved.Last.Term > snapshot.Last.Term
        && saved.Formed.Members?.VoterIds.SequenceEqual([settings.NodeId]) == true;

    /// <summary>The bytes that follow begin a new history; without it they keep their old index.</summary>
    /// <param name="Start">Where it begins.</param>
    public sealed record Renumber(LogPoint Start);

    /// <summary>All bytes were sent.</summary>
    /// <param name="State">Their hash.</param>
    /// <param name="Recovery">The new cluster and its other members; null to leave both to a later recovery.</param>
    /// <param name="Hash">The hash that the journal keeps of them.</param>
    public sealed record Complete(Digest State, ClusterRecovery? Recovery, UInt128 Hash)
    {
        /// <summary>The term of the last archived entry that follows; null unless the snapshot is a base.</summary>
        public Term? LastTerm { get; init; }

        /// <inheritdoc cref="SnapshotSaved.IsRestoredAlone"/>
        public bool IsAlone { get; init; }
    }

    /// <summary>Deletes what an earlier restore has left. It fails if a node has used the journal.</summary>
    public sealed record Clear(bool OnlyChecks);

    /// <summary>Asks for the cluster as which the journal has this backup already; the answer is <c>Done</c> for none.</summary>
    /// <param name="Wanted">The other members and the floor that the cluster must have.</param>
    public sealed record Find(ClusterRecovery Wanted);
}
