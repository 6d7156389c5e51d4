using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Clients;

/// <summary>
/// What each actor has asked of the snapshot store, until its replay begins. It misses a snapshot if another writer saves one in
/// between, or if the load fails and snapshots are optional. Only the actor's criteria tell that from a snapshot that it does not
/// want. Thread-safe.
/// </summary>
internal sealed class SnapshotLoads
{
    /// <summary>Weak, because no replay follows if the actor stops or uses another journal.</summary>
    private readonly ConditionalWeakTable<IActorRef, SnapshotCriteria> _asked = [];

    public void Add(IActorRef actor, SnapshotCriteria criteria) => _asked.AddOrUpdate(actor, criteria);

    /// <summary>Forgets the load before a replay.</summary>
    /// <returns>The later snapshots that the actor would have taken; null if it has not looked for one.</returns>
    public SnapshotCriteria? Take(ReplayMessages replay)
    {
        if (!_asked.Remove(replay.PersistentActor, out var later)) return null;
        later.MinSequenceNr = Math.Max(later.MinSequenceNr, replay.FromSequenceNr);
        later.MaxSequenceNr = Math.Min(later.MaxSequenceNr, replay.ToSequenceNr);
        return later;
    }
}
