using System.Globalization;
using Microsoft.Data.Sqlite;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>
/// Guards a journal while it is open: detects what it lost, maintains the marks for the next start, and holds an open connection,
/// without which SQLite would delete the write-ahead log of a node that has not written for minutes.
/// </summary>
internal sealed class JournalKeeper : IDisposable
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
    private readonly long _highestAtStart;
    private readonly Timer _timer;
    private long _highest;
    private volatile bool _isEnding;
    private bool _isOver;

    private JournalKeeper(
        JournalFile file, SqliteConnection connection, JournalMarks marks, JournalHost host, Action<string>? onDamage)
    {
        _host = host;
        _onDamage = onDamage;
        _file = file;
        _connection = connection;
        _marks = marks;
        _highest = _highestAtStart = JournalFile.HighestSequenceNr(connection);
        _timer = new Timer(_ => Look(), state: null, Interval, Interval);
    }

    /// <summary>What the journal lost, as a clause; null if nothing is known to be missing.</summary>
    public string? Loss { get; private init; }

    /// <summary>Damage that was found while the node runs, as a clause; null for none.</summary>
    public string? Damage => _scrub.Damage;

    /// <summary>
    /// Opens a journal and creates it if it does not exist. A detected loss is recorded on disk before the journal is touched,
    /// and that the node runs is recorded before it can write. So if the process ends in between, the next start detects the
    /// same.
    /// </summary>
    /// <param name="file">The journal.</param>
    /// <param name="marks">The marks of the data folder. The keeper disposes them.</param>
    /// <param name="wasThere">Whether the data folder records that it had a journal.</param>
    /// <param name="host">Logs; null for silence.</param>
    /// <param name="onDamage">Called with damage that is found later, while the node runs.</param>
    /// <exception cref="UnusableJournalException">The journal mode does not survive a power failure.</exception>
    /// <exception cref="JournalDamagedException">The journal is damaged.</exception>
    /// <exception cref="SqliteException">The journal can't be used.</exception>
    /// <exception cref="IOException">The marks can't be written.</exception>
    public static JournalKeeper Begin(
        JournalFile file, JournalMarks marks, bool wasThere, JournalHost? host = null, Action<string>? onDamage = null)
    {
        host ??= new JournalHost();
        var loss = marks.Loss ?? Missing(file, marks, wasThere || marks.Exist);
        if (loss is not null) marks.WriteRunning(loss);
        else if (WriteAheadLog.FindDamage(file.LogPath) is { } damage) throw new JournalDamagedException(damage);
        var connection = file.Open();
        try
        {
            JournalOrder.Require(connection);
            loss ??= Short(JournalFile.HighestSequenceNr(connection), marks.Reached);
            file.Sync();
            BeginLog(connection);
            marks.WriteRunning(loss);
            JournalSpace.Convert(connection, file, host);
            return new JournalKeeper(file, connection, marks, host, onDamage) { Loss = loss };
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
            if (_isOver) return;
            var isIdle = !Mark();
            if (_file.LogBytes > MaxLogBytes) EmptyLog();
            if (JournalSpace.Shrink(_connection) && isIdle) _timer.Change(ShrinkingInterval, Interval);
            if (!_isEnding && _scrub.Step(_connection) is { } damage) _onDamage?.Invoke(damage);
        }
        catch (Exception e) when (FailedSync.IsCause(e))
        {
            FailedSync.EndProcess(_file.Path, e);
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
    /// upon which SQLite deletes the write-ahead log.
    /// </summary>
    public void Dispose()
    {
        _isEnding = true;
        _timer.Dispose();
        Look();
        lock (_once)
        {
            if (!_isOver && IsEnded())
            {
                _connection.Dispose();
                _marks.Dispose();
            }

            _isOver = true;
        }
    }

    /// <summary>
    /// Resets the marks once the journal has an event that was written after a loss and so knows of the loss itself. The order
    /// matters: to learn of a loss twice is harmless.
    /// </summary>
    /// <returns>Whether the node has written since the last look.</returns>
    private bool Mark()
    {
        var before = _highest;
        _highest = JournalFile.HighestSequenceNr(_connection);
        if (_marks.Loss is not null && _highest <= _highestAtStart) return false;
        if (_highest != _marks.Reached) _marks.WriteReached(_highest);
        if (_marks.Loss is not null) _marks.WriteRunning(loss: null);
        return _highest != before;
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
            FailedSync.EndProcess(_file.Path, e);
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

    private static string? Short(long highest, long reached) => highest >= reached
        ? null
        : string.Create(CultureInfo.InvariantCulture, $"the journal ends with event {highest}, but it once had event {reached}");
}
