using Akka.Actor;
using Akka.Persistence;
using Microsoft.Data.Sqlite;

namespace Raft.Actors.Sqlite;

/// <summary>
/// Reads events. It also sends running persistent actors those of their events that they ask for: a leader reads a snapshot or
/// older entries in many small steps while it writes. Akka.Persistence.Sql would build a stream and a query for each step.
/// </summary>
/// <param name="file">The journal.</param>
/// <param name="reads">Ends the reads when the journal closes.</param>
/// <param name="system">The system whose serializers are used.</param>
internal sealed class EventReader(JournalFile file, JournalReads reads, ExtendedActorSystem system)
{
    /// <summary>Reads on another thread, so that writes go on.</summary>
    public void Read(ReplayMessages request) => Task.Run(() => request.PersistentActor.Tell(Answer(request), ActorRefs.NoSender));

    /// <summary>Sends the events, and returns the message that follows them.</summary>
    private object Answer(ReplayMessages request)
    {
        try
        {
            SendEvents(request);
            return new RecoverySuccess(request.ToSequenceNr);
        }
        catch (Exception e)
        {
            // The persistent actor must learn of any failure.
            return new ReplayMessagesFailure(e);
        }
    }

    /// <summary>Returns the number of the newest event of a persistent actor; 0 if it has none.</summary>
    /// <exception cref="SqliteException">The journal can't be read.</exception>
    public long HighestSequenceNr(string persistenceId)
    {
        using var read = reads.Begin();
        using var connection = file.OpenForReading();
        using var command = JournalFile.Command(
            connection, "SELECT MAX(sequence_number) FROM journal WHERE persistence_id = $1", persistenceId);
        return command.ExecuteScalar() is long highest ? highest : 0;
    }

    /// <summary>Reads the events of a persistent actor in order.</summary>
    /// <param name="persistenceId">The persistent actor.</param>
    /// <param name="from">The number of the first event.</param>
    /// <param name="to">The number of the last event.</param>
    /// <param name="max">Maximum number of events.</param>
    /// <param name="then">Receives each event.</param>
    /// <param name="maxBytes">The reading ends with the event at which their size reaches this.</param>
    /// <returns>The number with which to go on after <paramref name="maxBytes"/>; null if there are no more events.</returns>
    /// <exception cref="SqliteException">The journal can't be read.</exception>
    public long? Read(
        string persistenceId, long from, long to, long max, Action<IPersistentRepresentation> then, long maxBytes = long.MaxValue)
    {
        using var read = reads.Begin();
        using var connection = file.OpenForReading();
        const string Events = """
            SELECT sequence_number, message, identifier, manifest, writer_uuid FROM journal
            WHERE persistence_id = $1 AND sequence_number BETWEEN $2 AND $3 AND deleted = 0
            ORDER BY sequence_number LIMIT $4
            """;
        using var command = JournalFile.Command(connection, Events, persistenceId, from, to, max);
        using var rows = command.ExecuteReader();
        while (rows.Read())
        {
            reads.RequireOpen();

            // Event adapters get the manifest.
            var (number, bytes, manifest) = (rows.GetInt64(0), rows.GetFieldValue<byte[]>(1), rows.GetString(3));
            var payload = system.Serialization.Deserialize(bytes, rows.GetInt32(2), manifest);
            then(new Persistent(payload, number, persistenceId, manifest, writerGuid: rows.GetString(4)));
            if ((maxBytes -= bytes.Length) <= 0 && number < to) return number + 1;
        }

        return null;
    }

    private void SendEvents(ReplayMessages request) => Read(
        request.PersistenceId,
        request.FromSequenceNr,
        request.ToSequenceNr,
        request.Max,
        e => request.PersistentActor.Tell(new ReplayedMessage(e), ActorRefs.NoSender));
}
