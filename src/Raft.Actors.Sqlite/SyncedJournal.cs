using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Sql.Journal;

namespace Raft.Actors.Sqlite;

/// <summary>
/// The journal of Akka.Persistence.Sql, which syncs pending data to disk before any recovery: at the start of the process, and
/// when the node's actor restarts after a failed write. The node then reports what it recovered as durable. Nodes of several
/// groups that recover together share a sync.
/// </summary>
internal class SyncedJournal : SqlWriteJournal
{
    private readonly SharedSync _sync;

    /// <param name="journalConfig">The section of the plugin; <c>connection-string</c> names the file.</param>
    public SyncedJournal(Config journalConfig)
        : base(journalConfig)
    {
        File = JournalFile.Of(journalConfig.GetString("connection-string"));
        _sync = new SharedSync(Sync);
    }

    /// <summary>The database of the journal.</summary>
    protected JournalFile File { get; }

    public override async Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        try
        {
            return await HighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (JournalDamagedException.IsUnreadable(e))
        {
            throw Damaged(e);
        }
    }

    /// <summary>
    /// Syncs before a recovery reads. A node that reads a few events back later, such as the parts of a snapshot, has a limit.
    /// </summary>
    public override async Task ReplayMessagesAsync(
        IActorContext context,
        string persistenceId,
        long fromSequenceNr,
        long toSequenceNr,
        long max,
        Action<IPersistentRepresentation> recoveryCallback)
    {
        try
        {
            if (max == long.MaxValue) await _sync.RunAsync().ConfigureAwait(false);
            await ReadAsync(context, persistenceId, fromSequenceNr, toSequenceNr, max, recoveryCallback).ConfigureAwait(false);
        }
        catch (Exception e) when (JournalDamagedException.IsUnreadable(e))
        {
            throw Damaged(e);
        }
    }

    /// <summary>Reads the number of the newest event of a persistent actor.</summary>
    protected virtual Task<long> HighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) =>
        base.ReadHighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellationToken);

    /// <summary>Reads events of a persistent actor.</summary>
    protected virtual Task ReadAsync(
        IActorContext context,
        string persistenceId,
        long fromSequenceNr,
        long toSequenceNr,
        long max,
        Action<IPersistentRepresentation> recoveryCallback) =>
        base.ReplayMessagesAsync(context, persistenceId, fromSequenceNr, toSequenceNr, max, recoveryCallback);

    /// <summary>Returns the exception upon which a node halts. After any other one it would try again, forever.</summary>
    protected static SerializationException Damaged(Exception cause) => new(cause.GetBaseException().Message.TrimEnd('.'), cause);

    private void Sync()
    {
        try
        {
            File.Sync();
        }
        catch (Exception e) when (FailedSync.IsCause(e))
        {
            FailedSync.EndProcess(File.Path, e);
        }
    }
}
