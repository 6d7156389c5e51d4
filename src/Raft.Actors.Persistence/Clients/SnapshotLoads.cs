using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Clients;

/// <summary>
/// What each recovery has asked of the snapshot store, until its replay begins. In between, another writer may save a snapshot
/// and delete the events before it. Only the same question tells that from a recovery that does not want it. Thread-safe.
/// </summary>
internal sealed class SnapshotLoads
{
    /// <summary>Far more than recover at once. Loads stay behind if a recovery fails or uses another journal.</summary>
    private const int Max = 10_000;

    private readonly Lock _lock = new();
    private Dictionary<string, (SnapshotCriteria Criteria, long Found)> _newer = [], _older = [];

    /// <param name="criteria">What the recovery has asked for.</param>
    /// <param name="found">The sequence number of its snapshot, or 0.</param>
    public void Add(SnapshotCriteria criteria, long found)
    {
        lock (_lock)
        {
            if (_newer.Count >= Max) (_older, _newer) = (_newer, []);
            _older.Remove(criteria.PersistenceId);
            _newer[criteria.PersistenceId] = (criteria, found);
        }
    }

    /// <summary>Ends a load.</summary>
    /// <param name="persistenceId">The actor.</param>
    /// <param name="after">The sequence number after which its replay begins.</param>
    /// <returns>The later snapshots that it would have taken; null if the replay does not follow a load.</returns>
    public SnapshotCriteria? Take(string persistenceId, long after)
    {
        lock (_lock)
        {
            var isKnown = _newer.Remove(persistenceId, out var load) || _older.Remove(persistenceId, out load);
            return isKnown && load.Found == after
                ? new SnapshotCriteria(load.Criteria) { MinSequenceNr = Math.Max(load.Criteria.MinSequenceNr, after + 1) }
                : null;
        }
    }
}
