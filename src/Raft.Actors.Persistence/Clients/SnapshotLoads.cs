using System.Runtime.CompilerServices;
using Akka.Actor;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Clients;

/// <summary>
/// What each actor has asked of the snapshot store, until its replay begins. In between, another writer may save a snapshot and
/// delete the events before it. Only the actor's criteria tell that from a snapshot that it does not want. Thread-safe.
/// </summary>
internal sealed class SnapshotLoads
{
    /// <summary>Weak, because no replay follows if the actor stops or uses another journal.</summary>
    private readonly ConditionalWeakTable<IActorRef, SnapshotCriteria> _later = [];

    /// <param name="actor">The actor that recovers.</param>
    /// <param name="criteria">What it has asked for.</param>
    /// <param name="found">The sequence number of its snapshot, or 0.</param>
    public void Add(IActorRef actor, SnapshotCriteria criteria, long found) =>
        _later.AddOrUpdate(actor, new SnapshotCriteria(criteria) { MinSequenceNr = Math.Max(criteria.MinSequenceNr, found + 1) });

    /// <summary>Forgets an actor's load.</summary>
    /// <returns>The later snapshots that it would have taken; null if it has not looked for one, or that has failed.</returns>
    public SnapshotCriteria? Take(IActorRef actor) => _later.Remove(actor, out var later) ? later : null;
}
