using System.Collections.Concurrent;
using System.Diagnostics;
using Npgsql;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>
/// Takes journals over from the process that wrote them last. That process may still run and not know that it has lost the locks,
/// so this one waits until it knows. A process holds the locks of all its groups or of none, so one pause covers all its
/// journals. Thread-safe.
/// </summary>
/// <param name="database">The database.</param>
/// <param name="writer">The name of this process in the events that it writes.</param>
/// <param name="host">The process.</param>
internal sealed class JournalTakeover(PostgresDatabase database, string writer, JournalHost host)
{
    /// <summary>Longer than the server keeps the session of a machine that is gone.</summary>
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(20);

    /// <summary>A live process uses its session every second.</summary>
    private static readonly TimeSpan SignOfLife = TimeSpan.FromSeconds(2);

    /// <summary>When this process first held the lock of a journal of each other writer.</summary>
    private readonly ConcurrentDictionary<string, long> _lockedAt = new();

    /// <summary>Locks the first journal of the process in a session, and waits if necessary.</summary>
    /// <exception cref="UnusableJournalException">Another process uses the journal.</exception>
    /// <exception cref="NpgsqlException">The connection is lost.</exception>
    public void Begin(PostgresSession session, string persistenceId)
    {
        Lock(session, persistenceId);
        if (PauseFor(persistenceId, session.Newest(persistenceId)) is { Ticks: > 0 } pause) session.Wait(pause);
    }

    /// <summary>Returns how long a node must still wait before it uses a journal whose lock this process holds.</summary>
    /// <param name="persistenceId">The journal.</param>
    /// <param name="newest">Its newest event.</param>
    public TimeSpan PauseFor(string persistenceId, (long SequenceNr, string? Writer) newest)
    {
        var last = newest.Writer ?? "";
        if (newest.SequenceNr == 0 || last == writer || NodeRows.HasEnded(last)) return TimeSpan.Zero;
        var now = Stopwatch.GetTimestamp();
        var since = _lockedAt.GetOrAdd(last, now);
        if (since == now)
            host.Warn(
                $"The journal {persistenceId} was last written from another data folder, or without one. Waiting for "
                + $"{database.TakeoverPause.TotalSeconds} s, so that a process that still runs there stops first.");
        return database.TakeoverPause - Stopwatch.GetElapsedTime(since, now);
    }

    /// <summary>This process has lost its locks, so another one may run again.</summary>
    public void OnSessionLost() => _lockedAt.Clear();

    /// <summary>
    /// A pooler keeps the session of a machine that lost its power, for hours. If that session wrote from this data folder, which
    /// this process holds now, its process is gone.
    /// </summary>
    private void Lock(PostgresSession session, string persistenceId)
    {
        LockHolder? before = null;
        for (var waited = TimeSpan.Zero; waited < LockTimeout; waited += SignOfLife)
        {
            if (session.TryLock(persistenceId, SignOfLife)) return;
            var holder = session.HolderOf(persistenceId);
            if (before is not null && holder?.Pid == before.Pid && holder.LastSeen > before.LastSeen)
                throw new UnusableJournalException(
                    $"Another process at {holder.Address} uses the journal {persistenceId} in {database.Name}. If it is another "
                    + $"cluster, give this one a name of its own in {host.ClusterSetting}.");
            if (holder is not null && holder == before && session.Newest(persistenceId).Writer == writer)
                session.EndIfIdle(holder);
            before = holder;
        }

        var end = before is null ? "" : $" with SELECT pg_terminate_backend({before.Pid})";
        throw new UnusableJournalException(
            $"A session that shows no sign of life holds the journal {persistenceId} in {database.Name}. If its process is gone "
            + $"and a pooler has kept it, end it{end}.");
    }
}
