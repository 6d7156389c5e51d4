using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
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
    private long _offset;

    /// <summary>Whether a node has used the journal. Parts without a snapshot are those of an import that was cut off.</summary>
    private bool _isUsed;

    /// <inheritdoc/>
    public override string PersistenceId { get; } = settings.PersistenceId;

    /// <inheritdoc/>
    protected override void OnRecover(object message) =>
        _isUsed |= message is not (SnapshotPartSaved or RecoveryCompleted);

    /// <inheritdoc/>
    protected override void OnCommand(object message)
    {
        if (_isUsed)
        {
            var problem = new IOException($"The journal of {settings.NodeId} is not empty. Nothing was changed.");
            Sender.Tell(new Status.Failure(problem));
        }
        else if (message is ReadOnlyMemory<byte> bytes)
        {
            var part = new SnapshotPartSaved(snapshot.Last.Index, _offset, bytes);
            _offset += bytes.Length;
            Persist<RaftEvent>(part, _ => Sender.Tell(Akka.Done.Instance));
        }
        else if (message is Complete complete)
        {
            Persist<RaftEvent>(Saved(complete.State), _ => Sender.Tell(Akka.Done.Instance));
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

    /// <summary>The node is the only voter of a new cluster.</summary>
    private SnapshotSaved Saved(Digest state)
    {
        var self = new Incarnation(settings.NodeId, numbers.Next() + 1);
        var (cluster, last) = (numbers.NextClusterId(), snapshot.Last);
        return new SnapshotSaved(
            new ClusterFormed(cluster, settings.Group, settings.NodeId, [settings.NodeId]),
            self,
            snapshot.Last.Term,
            VotedFor: null,
            snapshot.Last,
            snapshot.Length,
            snapshot.Last,
            Entries: [])
        {
            Hash = snapshot.Hash,
            Incarnations = [self],
            Signature = settings.Keys?.Sign(new(Claim.Snapshot, cluster, settings.Group, self.Node, last.Term, last, state)),
        };
    }

    /// <summary>All bytes were sent.</summary>
    /// <param name="State">Their hash.</param>
    public sealed record Complete(Digest State);
}
