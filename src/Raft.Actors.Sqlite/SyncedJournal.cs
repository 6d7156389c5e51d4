using System.Collections.Immutable;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Sql.Journal;
using Raft.Actors.Inspection;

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
        Opened = JournalSetup.JournalOf(Context.System) as SqliteMonitor
            ?? throw new InvalidOperationException("This plugin needs the folder that WithSqliteJournal opens.");
        _sync = new SharedSync(Sync);
    }

    /// <summary>The database of the journal.</summary>
    protected JournalFile File { get; }

    /// <summary>What the journal shares with the groups.</summary>
    protected SqliteMonitor Opened { get; }

    public override async Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        try
        {
            Opened.Health.RequireNoFailedSync();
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

    protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        AtomicWrite[] writes = [.. messages];
        IImmutableList<Exception>? rejections = null;
        await ChangeAsync(async () => rejections = await base.WriteMessagesAsync(writes, cancellationToken).ConfigureAwait(false))
            .ConfigureAwait(false);
        if (rejections?.All(rejection => rejection is null) != false)
        {
            foreach (var write in writes) Opened.OnWritten(write.PersistenceId);
        }

        return rejections!;
    }

    protected override Task DeleteMessagesToAsync(string persistenceId, long toSequenceNr, CancellationToken cancellationToken) =>
        ChangeAsync(() => base.DeleteMessagesToAsync(persistenceId, toSequenceNr, cancellationToken));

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

    private async Task ChangeAsync(Func<Task> change)
    {
        Opened.Health.RequireNoFailedSync();
        try
        {
            await change().ConfigureAwait(false);
        }
        catch (Exception e) when (SqliteErrors.IsFailedSync(e.GetBaseException()))
        {
            Opened.Health.OnFailedSync(File.Path, e.GetBaseException());
            throw;
        }

        Opened.Health.RequireNoFailedSync();
    }

    private void Sync()
    {
        Opened.Health.RequireNoFailedSync();
        try
        {
            using var read = Opened.Reads.Begin();
            File.Sync();
        }
        catch (Exception e) when (SqliteErrors.IsFailedSync(e))
        {
            Opened.Health.OnFailedSync(File.Path, e);
        }

        Opened.Health.RequireNoFailedSync();
    }
}
