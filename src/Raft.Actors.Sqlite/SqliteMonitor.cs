using System.Globalization;
using Microsoft.Data.Sqlite;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>
/// Guards a journal while it is open: detects what it lost, maintains the marks for the next start, and holds an open connection,
/// without which SQLite would delete the write-ahead log of a node that has not written for minutes.
/// </summary>
internal sealed class SqliteMonitor : IDisposable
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
    private readonly JournalHost _host;
    private readonly Action<string>? _onDamage;
    private readonly Timer _timer;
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
        Losses = losses;
        Health = new JournalHealth(host.EndsAfterFailedSync);

        // After a loss the mark begins anew. The loss itself is on disk by now.
        marks.WriteReached(_count);
        _timer = new Timer(_ => Look(), state: null, Interval, Interval);
    }

    /// <summary>What the journal lost, as a clause; null if nothing is known to be missing, or all groups know.</summary>
    public string? Loss => _marks.Loss;

    /// <summary>Tells the groups of the loss.</summary>
    public GroupLosses Losses { get; }

    /// <summary>What the journal says about its disk.</summary>
    public JournalHealth Health { get; }

    /// <summary>Damage that was found while the node runs, as a clause; null for none.</summary>
    public string? Damage => _scrub.Damage;

    /// <summary>
    /// Opens a journal and creates it if it does not exist. A detected loss is recorded on disk before the journal is touched,
    /// and that the node runs is recorded before it can write. So if the process ends in between, the next start detects the
    /// same.
    /// </summary>
    /// <param name="file">The journal.</param>
    /// <param name="marks">The marks of the data folder. The monitor disposes them.</param>
    /// <param name="wasThere">Whether the data folder records that it had a journal.</param>
    /// <param name="host">Logs; null for silence.</param>
    /// <param name="onDamage">Called with damage that is found later, while the node runs.</param>
    /// <exception cref="UnusableJournalException">The journal mode does not survive a power failure.</exception>
    /// <exception cref="JournalDamagedException">The journal is damaged.</exception>
    /// <exception cref="SqliteException">The journal can't be used.</exception>
    /// <exception cref="IOException">The marks can't be written.</exception>
    public static SqliteMonitor Begin(
        JournalFile file, JournalMarks marks, bool wasThere, JournalHost? host = null, Action<string>? onDamage = null)
    {
        host ??= new JournalHost();
        var losses = new GroupLosses(marks);
        if (Missing(file, marks, wasThere || marks.Exist) is { } missing) losses.RecordForAll(missing);
        else if (WriteAheadLog.FindDamage(file.LogPath) is { } damage) throw new JournalDamagedException(damage);
        var connection = file.Open();
        try
        {
            JournalOrder.Require(connection);
            if (Short(JournalFile.EventCount(connection), marks.Reached) is { } shortened) losses.RecordForAll(shortened);
            file.Sync();
            BeginLog(connection);

            // Without a loss, the journal knows all its groups, and the list can forget those that were dropped.
            var stored = JournalFile.Groups(connection);
            losses.Begin(marks.Loss is null ? stored : [.. stored.Union(marks.Groups)]);
            JournalSpace.Convert(connection, file, host);
            return new SqliteMonitor(file, connection, marks, losses, host, onDamage);
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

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
            if (_file.LogBytes > MaxLogBytes) EmptyLog();
            if (JournalSpace.Shrink(_connection) && isIdle) _timer.Change(ShrinkingInterval, Interval);
            if (!_isEnding && _scrub.Step(_connection) is { } damage) _onDamage?.Invoke(damage);
        }
        catch (Exception e) when (FailedSync.IsCause(e))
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
        Look();
        lock (_once)
        {
            if (_isOver) return;
            _isOver = true;
            Losses.Close();
            if (Health.Failure is null && IsEnded()) _connection.Dispose();
            else KeptOpen.Add(_connection);
            _marks.Dispose();
        }
    }

    /// <returns>Whether a node has written since the last look.</returns>
    private bool Mark()
    {
        var before = _count;
        _count = JournalFile.EventCount(_connection);
        if (_count > _marks.Reached) _marks.WriteReached(_count);
        Losses.Save();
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

    /// <summary>
    /// Empties the write-ahead log. After a power failure it may have committed frames of a write that nobody was told of, behind
    /// its end. The next start would take them for proof of damage.
    /// </summary>
    private static void BeginLog(SqliteConnection connection)
    {
        try
        {
            JournalFile.Checkpoint(connection, "TRUNCATE");
        }
        catch (SqliteException e) when (e.SqliteErrorCode == JournalFile.DiskIsFull)
        {
            // The log remains as it is.
        }
    }

    private bool IsEnded()
    {
        try
        {
            JournalFile.Checkpoint(_connection, "TRUNCATE");
            _marks.WriteEnded();
            return true;
        }
        catch (Exception e) when (FailedSync.IsCause(e))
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

    private static string? Short(long count, long reached) => count >= reached
        ? null
        : string.Create(CultureInfo.InvariantCulture, $"the journal ends with event {count}, but it once had event {reached}");
}
