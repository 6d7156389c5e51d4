using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Sql.Journal;
using Raft.Actors.Events;
using Raft.Actors.Inspection;
using Raft.Actors.Nodes;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>
/// The journals of a process in PostgreSQL. It reads as Akka.Persistence.Sql does, and writes the same rows through one session,
/// which holds the lock of each node's journal. When that session is lost, another process may run the nodes. So they stop, even
/// idle ones (<see cref="SessionUsers"/>), and can only recover under the lock. A service's own persistent actors may move
/// between processes, so they take no lock, and Akka.Persistence.Sql writes for them.
/// </summary>
#pragma warning disable CA1001 // An actor ends with PostStop, which closes the session.
internal sealed class PostgresJournal : SqlWriteJournal
#pragma warning restore CA1001
{
    /// <summary>How long an idle session goes without a check.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>How long a recovery waits for the session of a process that has just ended.</summary>
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(5);

    private readonly PostgresMonitor _monitor;
    private readonly GatheredWrites _writes;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ICancelable _looks;

    private readonly SessionUsers _users = new(TimeProvider.System);
    private PostgresSession? _session;

    /// <param name="journalConfig">The section of the plugin.</param>
    public PostgresJournal(Config journalConfig)
        : base(journalConfig)
    {
        _monitor = JournalSetup.JournalOf(Context.System) as PostgresMonitor
            ?? throw new InvalidOperationException("This plugin needs the database that WithPostgresJournal opens.");
        _writes = new GatheredWrites(Self, (ExtendedActorSystem)Context.System, journalConfig);
        _looks = Context.System.Scheduler.ScheduleTellRepeatedlyCancelable(Interval, Interval, Self, new Look(), Self);
    }

    /// <summary>
    /// Every recovery calls this first. Under the lock it sees all that was ever committed: the session that held the lock before
    /// has ended, and can't commit anything later.
    /// </summary>
    public override Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        if (!_monitor.IsNode(persistenceId))
            return base.ReadHighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellationToken);
        CommitPending();
        var pause = TimeSpan.Zero;
        try
        {
            Use(session =>
            {
                Lock(session, persistenceId);
                var newest = session.Newest(persistenceId);
                _monitor.Check(persistenceId, newest.SequenceNr);
                pause = _monitor.Takeover.PauseFor(persistenceId, newest);
            });
        }
        catch (Exception e)
        {
            // The persistent actor must learn of any failure.
            return Task.FromException<long>(e);
        }

        return AfterAsync(pause, base.ReadHighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellationToken));
    }

    /// <summary>Takes writes from Akka.Persistence's own path, as the SQLite journal does.</summary>
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (ReservedJournal.TryRefuse(Context.System, message)) return true;
        if (message is WriteMessages request && IsOfNode(request))
        {
            _writes.Add(request, PreparePersistentBatch(request.Messages));
            return true;
        }

        var isHandled = base.AroundReceive(receive, message);

        // Not before: an actor that can't recover has to learn the reason. Who reads with a limit does not recover.
        if (message is ReplayMessages { Max: long.MaxValue } recovery && _monitor.IsNode(recovery.PersistenceId))
            _users.Add(recovery.PersistentActor);
        return isHandled;
    }

    protected override Task DeleteMessagesToAsync(
        string persistenceId, long toSequenceNr, CancellationToken cancellationToken)
    {
        if (!_monitor.IsNode(persistenceId)) return base.DeleteMessagesToAsync(persistenceId, toSequenceNr, cancellationToken);
        Use(session =>
        {
            Lock(session, persistenceId);
            session.Delete(persistenceId, toSequenceNr);
        });
        return Task.CompletedTask;
    }

    protected override bool ReceivePluginInternal(object message)
    {
        switch (message)
        {
            case GatheredWrites.Commit: CommitPending(); return true;
            case Look: CheckIdleSession(); return true;
            default: return base.ReceivePluginInternal(message);
        }
    }

    protected override void PostStop()
    {
        _looks.Cancel();
        CommitPending();
        _users.Dispose();
        _session?.Dispose();
        base.PostStop();
    }

    private void CommitPending() => _writes.Write(Insert, mayWait: _ => false);

    private static async Task<long> AfterAsync(TimeSpan pause, Task<long> highest)
    {
        if (pause > TimeSpan.Zero) await Task.Delay(pause).ConfigureAwait(false);
        return await highest.ConfigureAwait(false);
    }

    /// <summary>A restore, and the deletion of a dropped group, write the events of a node that does not run.</summary>
    private bool IsOfNode(WriteMessages request) => request.Messages.FirstOrDefault() is AtomicWrite write
        && (_monitor.IsNode(write.PersistenceId)
            || write.Payload is IReadOnlyList<IPersistentRepresentation> and [{ Payload: RaftEvent }, ..]);

    private void Insert(IReadOnlyList<JournalRow> rows)
    {
        string[] journals = [.. rows.Select(row => row.PersistenceId).Distinct()];
        foreach (var persistenceId in journals.Where(id => !_monitor.IsNode(id))) _monitor.Join(persistenceId);
        foreach (var row in rows) _monitor.Marks?.BeforeWrite(row);
        Use(session =>
        {
            foreach (var persistenceId in journals) Lock(session, persistenceId);
            session.Insert(rows, _monitor.Writer);
        });
        foreach (var row in rows) _monitor.OnWritten(row.PersistenceId, row.SequenceNr);
    }

    private void CheckIdleSession()
    {
        if (_session is null || _users.Silence < Interval) return;
        try
        {
            Use(session => session.Check());
        }
        catch (Exception)
        {
            // The session is lost, for whatever reason, and the persistent actors are told.
        }
    }

    private static void Lock(PostgresSession session, string persistenceId)
    {
        if (!session.TryLock(persistenceId, LockTimeout))
            throw new InvalidOperationException(
                $"The journal {persistenceId} is in use by another process, at "
                + $"{session.HolderOf(persistenceId)?.Address ?? "an unknown address"}.");
    }

    /// <summary>Uses the session, and opens a new one after a failure.</summary>
    private void Use(Action<PostgresSession> action)
    {
        var began = _users.Now;
        try
        {
            action(_session ?? Open());
            _users.OnAnswer(began);
        }
        catch (Exception e)
        {
            if (_session is not null) Lose(e);
            throw;
        }
    }

    /// <summary>The session has the locks of all nodes or of none: see <see cref="JournalTakeover"/>.</summary>
    private PostgresSession Open()
    {
        _monitor.Database.ClearPool();
        _session = new PostgresSession(_monitor.Database.OpenForWriting());
        foreach (var persistenceId in _monitor.Nodes.Order(StringComparer.Ordinal)) Lock(_session, persistenceId);
        return _session;
    }

    /// <summary>
    /// Ends the session, and stops the persistent actors. Their supervisor starts them again, and they recover under the lock.
    /// </summary>
    private void Lose(Exception cause)
    {
        _log.Warning("The session in {0} ended: {1}", _monitor.Database.Name, cause.Message);
        _session!.Dispose();
        _session = null;
        _monitor.Takeover.OnSessionLost();
        _users.Stop();
    }

    /// <summary>It is time to check the session.</summary>
    private sealed record Look;
}
