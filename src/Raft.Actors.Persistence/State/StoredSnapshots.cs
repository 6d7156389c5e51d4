using Google.Protobuf;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Persistence.Storage;

namespace Raft.Actors.Persistence.State;

/// <summary>The snapshots of persistent actors in a group: at most one for each sequence number.</summary>
internal sealed class StoredSnapshots(Table table, Uploads uploads)
{
    /// <summary>Part of the log's meaning: all nodes must delete the same snapshots for a command.</summary>
    private const int MaxDeleted = 100;

    public Outcome Save(SaveSnapshot save)
    {
        if (save.Snapshot?.Payload is not { } payload) return Outcome.Invalid;
        if (!uploads.IsComplete(payload.Upload)) return Outcome.PartsMissing;
        if (table.Find(save.PersistenceId, save.SequenceNr) is { } replaced) Delete(replaced);
        table.Add(save.PersistenceId, save.SequenceNr, save.Snapshot.ToByteString());
        uploads.Take(payload.Upload);
        return Outcome.Done;
    }

    public Outcome Delete(SnapshotCriteria criteria)
    {
        foreach (var row in Matching(criteria).Take(MaxDeleted).ToArray()) Delete(row);
        return Matching(criteria).Any() ? Outcome.Unfinished : Outcome.Done;
    }

    /// <summary>Returns the newest first.</summary>
    public IEnumerable<Row> Matching(SnapshotCriteria criteria) =>
        from row in table.NewestOf(criteria.PersistenceId, criteria.MinSequenceNr, criteria.MaxSequenceNr)
        let timestamp = Snapshot.Parser.ParseFrom(row.Body).Timestamp
        where timestamp >= criteria.MinTimestamp && timestamp <= criteria.MaxTimestamp
        select row;

    private void Delete(Row row)
    {
        table.Delete(row);
        uploads.Delete(Snapshot.Parser.ParseFrom(row.Body).Payload.Upload?.Id);
    }
}
