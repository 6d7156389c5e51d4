using System.Collections.Concurrent;
using Microsoft.Data.Sqlite;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>
/// Guards a journal while it is open: detects what it lost, maintains the marks for the next start, and holds an open connection,
/// without which SQLite would delete the write-ahead log of a node that has not written for minutes.
/// </summary>
internal sealed class SqliteMonitor : INodeJournal
{
    /// <summary>
    /// The size in bytes above which the write-ahead log is truncated. SQLite moves 4 MB at a time and then overwrites the log
    /// from its start, unless a reader prevents it; the file never shrinks by itself.
    /// </summary>
    public const long MaxLogBytes = 32 * 1024 * 1024;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The time until the next look while the file can shrink and the node writes nothing.</summary>
    private static readonly TimeSpan ShrinkingInterval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _once = new();
    private readonly JournalFile _file;
    private readonly SqliteConnection _connection;
    private readonly JournalMarks _marks;
    private readonly JournalScrub _scrub = new();
    private readonly ConcurrentDictionary<string, bool> _nodes = new();
    private readonly GroupLosses _losses;
    private readonly JournalHost _host;
    private readonly Action<string>? _onDamage;
    private readonly ITimer _timer;
    private long _count;
    private volatile bool _isEnding;
    private bool _isOver;

    private SqliteMonitor(
        JournalFile file, SqliteConnection connection, JournalMarks marks, GroupLosses losses, JournalHost host,
        Action<string>? onDamage)
    {
        _host = host;
        _onDamage = onDamage;
        _file = file;
        _connection = connection;
        _marks = marks;
        _count = JournalFile.EventCount(connection);
        _losses = losses;
        Health = new JournalHealth(host.EndsAfterFailedSync);

        Disk = new SharedProbe(new DiskProbe(file.Folder, file, this).Measure);
        // After a loss the mark begins anew. The loss itself is on disk by now.
        marks.WriteReached(_count);
        _timer = host.Time.CreateTimer(_ => Look(), state: null, Interval, Interval);
    }

    /// <summary>What the journal lost, as a clause; null if nothing is known to be missing, or all groups know.</summary>
    public string? Loss => _marks.Loss;

    public IEnumerable<string> Names => _marks.Groups;

    /// <summary>What the journal says about its disk.</summary>
    public JournalHealth Health { get; }

    /// <summary>The reads on other threads, which end before the journal closes.</summary>
    public JournalReads Reads { get; } = new();

    /// <summary>Damage that was found while the node runs, as a clause; null for none.</summary>
    public string? Damage => _scrub.Damage;

    public string? WhyReadOnly => Health.WhyReadOnly;

    public bool IsOnReserve => Health.IsOnReserve;

    public string? Failure => Health.Failure;

    public IDiskProbe Disk { get; }

    public string Config => ConfigOf(_file);

    /// <summary>Returns HOCON that names a file.</summary>
    public static string ConfigOf(JournalFile file) =>
        $"akka.persistence.journal.sql.connection-string = {HoconText.Quoted(file.ConnectionString)}";

    /// <summary>
    /// Opens a journal and creates it if it does not exist. A detected loss is recorded on disk before the journal is touched,
    /// and that the node runs is recorded before it can write. So if the process ends in between, the next start detects the
    /// same.
    /// </summary>
    /// <param name="file">The journal.</param>
    /// <param name="marks">The marks of the data folder. The monitor disposes them.</param>
    /// <param name="wasThere">Whether the data folder records that it had a journal.</param>
    /// <param name="host">The process.</param>
    /// <param name="onDamage">Called with damage that is found later, while the node runs.</param>
    /// <exception cref="UnusableJournalException">The journal mode does not survive a power failure.</exception>
    /// <exception cref="JournalDamagedException">The journal is damaged.</exception>
    /// <exception cref="SqliteException">The journal can't be used.</exception>
    /// <exception cref="IOException">The marks can't be written.</exception>
    public static SqliteMonitor Begin(
        JournalFile file, JournalMarks marks, bool wasThere, JournalHost host, Action<string>? onDamage)
    {
        var losses = new GroupLosses(marks);
        SqliteConnection? connection = null;
        try
        {
            if (Missing(file, marks, wasThere || marks.Exist) is { } missing) losses.RecordForAll(missing);
            else if (WriteAheadLog.FindDamage(file.LogPath) is { } damage) throw new JournalDamagedException(damage);
            connection = file.Open();
            // The pool outlives a journal, and its connections would go on reading a file that this one has replaced. They close
            // only now, because SQLite deletes the write-ahead log with the last connection.
            file.ClearPool();
            JournalOrder.Require(connection);
            if (ReachedMark.Short(JournalFile.EventCount(connection), marks.Reached) is { } loss) losses.RecordForAll(loss);
            if (new JournalMove(file.Folder).MayHaveMovedAfter(JournalFile.LastEventAt(connection)))
                losses.RecordForAll("the node may have used a journal in PostgreSQL since its last event in SQLite");
            file.Sync();
            // After a power failure the log may have committed frames of a write that nobody was told of, behind its end. The
            // next start would take them for proof of damage.
            JournalFile.CheckpointIfRoom(connection, "TRUNCATE");

            // Without a loss, the journal knows all its groups, and the list can forget those that were dropped.
            var stored = JournalFile.Groups(connection);
            losses.Begin(marks.Loss is null ? stored : [.. stored.Union(marks.Groups)]);
            JournalSpace.Convert(connection, file, host);
            return new SqliteMonitor(file, connection, marks, losses, host, onDamage);
        }
        catch
        {
            connection?.Dispose();
            marks.Dispose();
            throw;
        }
    }

    public string? Join(string persistenceId)
    {
        _nodes[persistenceId] = true;
        return _losses.Join(persistenceId);
    }

    public bool TryBeginRecovery(ClusterId cluster) => _losses.TryBeginRecovery(cluster);

    /// <summary>Returns whether a persistent actor is the node of a group, and not one of the service's own.</summary>
    public bool IsNode(string persistenceId) => _nodes.ContainsKey(persistenceId);

    /// <summary>An event is durable.</summary>
    public void OnWritten(string persistenceId) => _losses.OnWritten(persistenceId);

    /// <summary>
    /// Records how far the journal is, truncates a write-ahead log that a reader made grow, frees pages of deleted events, and
    /// looks for damage.
    /// </summary>
    public void Look()
    {
        if (!_once.TryEnter()) return;
        try
        {
            if (_isOver || Health.Failure is not null) return;
            var isIdle = !Mark();
            var room = DiskFull.RoomAt(_file.Folder);
            if (_file.LogBytes > (isIdle ? Math.Min(MaxLogBytes, room / JournalSpace.TightShare) : MaxLogBytes)) EmptyLog();
            if (JournalSpace.Shrink(_connection, room, isIdle)) _timer.Change(ShrinkingInterval, Interval);
            if (!_isEnding && _scrub.Step(_connection) is { } damage) _onDamage?.Invoke(damage);
        }
        catch (Exception e) when (SqliteErrors.IsFailedSync(e))
        {
            Health.OnFailedSync(_file.Path, e);
        }
        catch (Exception e) when (e is SqliteException or IOException or UnauthorizedAccessException)
        {
            // The mark stays too low. The writes of the node itself report the disk error.
        }
        finally
        {
            _once.Exit();
        }
    }

    /// <summary>
    /// Closes the journal cleanly: moves everything into the database file and records that. Only then closes the connection,
    /// upon which SQLite deletes the write-ahead log. After a failed sync it leaves the files as a killed process would.
    /// </summary>
    public void Dispose()
    {
        _isEnding = true;
        _timer.Dispose();
        Reads.Close();
        lock (_once)
        {
            if (_isOver) return;
            Look();
            _isOver = true;
            _losses.Close();
            if (Health.Failure is null && IsEnded()) _connection.Dispose();
            else KeptOpen.Add(_connection);
            _marks.Dispose();
        }
        _file.ClearPool();
    }

    /// <returns>Whether a node has written since the last look.</returns>
    private bool Mark()
    {
        var before = _count;
        _count = JournalFile.EventCount(_connection);
        if (_count > _marks.Reached) _marks.WriteReached(_count);
        _losses.Save();
        return _count != before;
    }

    /// <summary>
    /// Checkpoints in two steps. Only the second one, which has little left to do, blocks the writes of the node.
    /// </summary>
    private void EmptyLog()
    {
        JournalFile.Checkpoint(_connection, "PASSIVE");
        JournalFile.Checkpoint(_connection, "TRUNCATE");
    }

    private bool IsEnded()
    {
        try
        {
            JournalFile.Checkpoint(_connection, "TRUNCATE");
            _marks.WriteEnded();
            return true;
        }
        catch (Exception e) when (SqliteErrors.IsFailedSync(e))
        {
            Health.OnFailedSync(_file.Path, e);
            return false;
        }
        catch (Exception e) when (e is SqliteException or IOException or UnauthorizedAccessException)
        {
            _host.Warn($"The journal could not be closed cleanly: {e.Message}");
            return false;
        }
    }

    private static string? Missing(JournalFile file, JournalMarks marks, bool wasThere) =>
        wasThere && !file.Exists ? $"{file.Path} is missing"
        : wasThere && file.DatabaseBytes == 0 ? $"{file.Path} is empty"
        : marks.EndedAbruptly && !file.HasLog ? $"{file.LogPath} is missing, and the node was not shut down cleanly"
        : null;
}
