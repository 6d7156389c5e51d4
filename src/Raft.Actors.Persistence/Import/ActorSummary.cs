namespace Raft.Actors.Persistence.Import;

/// <summary>
/// What the other journal has of an actor after its service has stopped. One query of the database can return that for all
/// actors, and the import then reads only those again whose copy differs. It always does if only the id is given. It also reads
/// the actors with the newest events, and if one that it reads contradicts its summary, it reads all.
/// </summary>
public sealed class ActorSummary
{
    /// <summary>The actor's persistence id.</summary>
    public required string PersistenceId { get; init; }

    /// <summary>Its highest sequence number, deleted events included; null if that and the rest are not known.</summary>
    public long? HighestSequenceNr { get; init; }

    /// <summary>The sequence number up to which its events are deleted; 0 if none is.</summary>
    public long DeletedTo { get; init; }

    /// <summary>The timestamp of its newest snapshot; <see cref="DateTime.MinValue"/> if it has none.</summary>
    public DateTime SnapshotTimestamp { get; init; }
}
