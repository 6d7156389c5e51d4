using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Microsoft.Data.Sqlite;
using Raft.Actors.Nodes;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>
/// The journal of a node. It has the table of Akka.Persistence.Sql, with the same rows, but writes and reads them with prepared
/// statements, without streams and query builders. It writes on a connection of its own, on its own thread. Writes that arrive
/// while the disk is busy share one transaction, whichever persistent actors they are from. Each actor has one write in progress,
/// so their number limits what waits here. While the disk is full or fails, writes wait for it (docs/design/journal.md).
/// </summary>
#pragma warning disable CA1001 // An actor ends with PostStop, which closes the connection.
internal sealed class SqliteJournal : SyncedJournal, IWithTimers
#pragma warning restore CA1001
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    private readonly bool _isDirect;
    private readonly bool _needsPlugin;
    private readonly JournalDisk _disk;
    private readonly JournalConnection _connection;
    private readonly ReachedMark _reached;
    private readonly GatheredWrites _writes;
    private readonly EventReader _reader;
    private readonly PacedRecovery _recovery;

    /// <summary>The damage that a write came upon. The node that recovers after it would fail again and again.</summary>
    private Exception? _damage;

    /// <param name="journalConfig">The section of the plugin; <c>connection-string</c> names the file.</param>
    public SqliteJournal(Config journalConfig)
        : base(TableMapping.ForPlugin(journalConfig))
    {
        _isDirect = !TableMapping.IsCustom(journalConfig);
        _needsPlugin = !_isDirect || journalConfig.GetBoolean("auto-initialize");
        var reserve = journalConfig.GetByteSize("disk-reserve") ?? 0;
        _disk = new JournalDisk(File, reserve, Opened.Health, Context.GetLogger());
        _connection = new JournalConnection(File.OpenForWriting, _isDirect && TagTable.IsWanted(journalConfig));
        _reached = new ReachedMark(File.Folder);
        var system = (ExtendedActorSystem)Context.System;
        _writes = new GatheredWrites(Self, system, journalConfig);
        _reader = new EventReader(File, Opened.Reads, system);
        _recovery = new PacedRecovery(_reader);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    public override Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) => _damage is null
        ? base.ReadHighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellationToken)
        : throw Damaged(_damage);

    /// <summary>
    /// Akka.Persistence.Sql reads in a transaction that takes SQLite's write lock. While nodes of many groups recover, each would
    /// wait for all others, and the writes with them.
    /// </summary>
    protected override Task<long> HighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) => _isDirect
        ? Task.FromResult(_reader.HighestSequenceNr(persistenceId))
        : base.HighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellationToken);

    /// <inheritdoc/>
    protected override Task ReadAsync(
        IActorContext context,
        string persistenceId,
        long fromSequenceNr,
        long toSequenceNr,
        long max,
        Action<IPersistentRepresentation> recoveryCallback) => _isDirect
        ? _recovery.ReadAsync(context, persistenceId, fromSequenceNr, toSequenceNr, max, recoveryCallback)
        : base.ReadAsync(context, persistenceId, fromSequenceNr, toSequenceNr, max, recoveryCallback);

    /// <summary>
    /// Takes writes from Akka.Persistence's own path. That one is made for a journal that answers later, on other threads: it
    /// puts a timer, two tasks and an actor that restores the order between this thread and the persistent actor.
    /// </summary>
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (ReservedJournal.TryRefuse(Context.System, message)) return true;
        if (!_isDirect) return base.AroundReceive(receive, message);
        switch (message)
        {
            case WriteMessages request: _writes.Add(request, PreparePersistentBatch(request.Messages)); return true;
            case ReplayMessages replay when !IsRecovery(replay): _reader.Read(replay); return true;
            case ReplayMessages replay when _writes.IsWaiting(replay.PersistenceId): CommitPending(mayWait: false); break;
        }

        if (message is ReplayMessages recovery && Opened.IsNode(recovery.PersistenceId)) _recovery.Expect(recovery);
        return base.AroundReceive(receive, message);
    }

    protected override void PreStart()
    {
        // The plugin builds its streams and mappings here, which takes longer than the rest of a node's start.
        if (_needsPlugin) base.PreStart();
        Look();
    }

    protected override Task DeleteMessagesToAsync(
        string persistenceId, long toSequenceNr, CancellationToken cancellationToken)
    {
        if (!_isDirect) return base.DeleteMessagesToAsync(persistenceId, toSequenceNr, cancellationToken);
        Change(connection => connection.Delete(persistenceId, toSequenceNr));
        return Task.CompletedTask;
    }

    protected override bool ReceivePluginInternal(object message)
    {
        switch (message)
        {
            case GatheredWrites.Commit: CommitPending(mayWait: true); return true;
            case LookAgain: Look(); return true;
            default: return base.ReceivePluginInternal(message);
        }
    }

    protected override void PostStop()
    {
        CommitPending(mayWait: false);
        _connection.Dispose();
        _reached.Dispose();
        base.PostStop();
    }

    /// <summary>
    /// A recovery that did not see the pending writes would use their numbers again. A node that reads a few events back has a
    /// limit and an end, and they are on disk already. Other actors may recover with a limit, too.
    /// </summary>
    private bool IsRecovery(ReplayMessages replay) =>
        replay.Max == long.MaxValue || replay.ToSequenceNr == long.MaxValue || !Opened.IsNode(replay.PersistenceId);

    /// <summary>Writes what waits.</summary>
    /// <param name="mayWait">Whether the writes go on waiting if the disk is full or fails. Otherwise they fail.</param>
    private void CommitPending(bool mayWait) => _writes.Write(Insert, e =>
    {
        if (JournalDamagedException.IsDamage(e)) _damage = e;
        return mayWait && e is SqliteException failure && _disk.IsCause(failure);
    });

    private void Insert(IReadOnlyList<JournalRow> rows)
    {
        Change(connection => _reached.Write(connection.Insert(rows)));
        foreach (var row in rows) Opened.OnWritten(row.PersistenceId);
    }

    /// <summary>Changes the journal. If the disk is full, the change uses the reserve.</summary>
    private void Change(Action<JournalConnection> change)
    {
        while (true)
        {
            Opened.Health.RequireNoFailedSync();
            try
            {
                change(_connection);

                // A sync on another thread may have failed meanwhile.
                Opened.Health.RequireNoFailedSync();
                return;
            }
            catch (SqliteException e)
            {
                var hasRoom = _disk.OnFailed(e);
                LookLater();
                if (!hasRoom) throw;
            }
        }
    }

    /// <summary>Writes what waits for the disk, if the disk takes it now.</summary>
    private void Look()
    {
        CommitPending(mayWait: true);
        if (Opened.Failure is not null) return;
        _disk.Look(FreeBytes(), isWorking: !_writes.AreWaiting);
        LookLater();
    }

    private void LookLater()
    {
        if (_disk.IsWatched && !Timers.IsTimerActive(LookAgain.Instance))
            Timers.StartSingleTimer(LookAgain.Instance, LookAgain.Instance, LookInterval);
    }

    private long FreeBytes()
    {
        try
        {
            return _connection.FreeBytes();
        }
        catch (SqliteException e)
        {
            if (SqliteErrors.IsFailedSync(e)) Opened.Health.OnFailedSync(File.Path, e);

            // The disk fails, or has not even the room to open the file.
            return 0;
        }
    }

    /// <summary>Looks at a disk that has little room or fails.</summary>
    private sealed class LookAgain
    {
        public static readonly LookAgain Instance = new();
    }
}
