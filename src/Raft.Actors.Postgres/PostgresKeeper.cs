using System.Globalization;
using Npgsql;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>
/// Guards the journal of a node in PostgreSQL while the node has its data folder: refuses a journal that another process uses,
/// detects what the database lost, and maintains the marks for the next start. These are in a folder of their own, since the data
/// folder may also have a SQLite journal from before.
/// </summary>
internal sealed class PostgresKeeper : IDisposable
{
    private const string Folder = "postgres";
    private const string WriterFile = "writer";

    /// <summary>Longer than the server keeps the session of a machine that is gone.</summary>
    private static readonly TimeSpan LockPatience = TimeSpan.FromSeconds(20);

    /// <summary>A live process uses its session every second.</summary>
    private static readonly TimeSpan SignOfLife = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock _once = new();
    private readonly PostgresDatabase _database;
    private readonly string _persistenceId;
    private readonly JournalMarks _marks;
    private readonly long _highestAtStart;
    private readonly Timer _timer;

    /// <summary>Whether the state on disk is that of a journal with events and without a loss.</summary>
    private bool _isMarked;
    private bool _isOver;

    private PostgresKeeper(PostgresDatabase database, string persistenceId, JournalMarks marks, long highest)
    {
        _database = database;
        _persistenceId = persistenceId;
        _marks = marks;
        _highestAtStart = highest;
        _timer = new Timer(_ => Look(), state: null, Interval, Interval);
    }

    /// <summary>What the journal lost, as a clause; null if nothing is known to be missing.</summary>
    public string? Loss { get; private init; }

    /// <summary>The name of the data folder in the events that its node writes.</summary>
    public required string Writer { get; init; }

    /// <summary>The folder of the marks.</summary>
    public required string MarksFolder { get; init; }

    /// <summary>Checks the journal of a node. A detected loss is recorded on disk before the node can write.</summary>
    /// <param name="database">The database.</param>
    /// <param name="persistenceId">The name of the journal.</param>
    /// <param name="dataFolder">The data folder of the node, which this process holds.</param>
    /// <param name="hadFile">Whether the folder has a SQLite journal.</param>
    /// <param name="host">Logs; null for silence.</param>
    /// <exception cref="UnusableJournalException">Another process uses the journal, or a commit would not be durable.</exception>
    /// <exception cref="NpgsqlException">The database can't be used.</exception>
    /// <exception cref="IOException">The marks can't be written.</exception>
    public static PostgresKeeper Begin(
        PostgresDatabase database, string persistenceId, string dataFolder, bool hadFile, JournalHost? host = null)
    {
        var folder = Directory.CreateDirectory(Path.Combine(dataFolder, Folder)).FullName;
        var writer = WriterOf(folder);
        var marks = JournalMarks.Read(folder);
        try
        {
            var highest = TakeOver(database, persistenceId, writer, host ?? new JournalHost());
            var loss = marks.Loss ?? Missing(highest, marks, persistenceId, hadFile);

            // Only a journal that had an event can lose one.
            if (loss is not null || highest > 0) marks.WriteRunning(loss);
            return new PostgresKeeper(database, persistenceId, marks, highest)
            {
                Loss = loss,
                Writer = writer,
                MarksFolder = folder,
                _isMarked = loss is null && highest > 0,
            };
        }
        catch
        {
            marks.Dispose();
            throw;
        }
    }

    /// <summary>Records how far the journal is.</summary>
    public void Look()
    {
        if (!_once.TryEnter()) return;
        try
        {
            if (!_isOver) Mark();
        }
        catch (Exception e) when (e is NpgsqlException or IOException or UnauthorizedAccessException)
        {
            // The mark stays too low. The writes of the node itself report what is wrong.
        }
        finally
        {
            _once.Exit();
        }
    }

    /// <summary>Records how far the journal is, for the last time.</summary>
    public void Dispose()
    {
        _timer.Dispose();
        Look();
        lock (_once)
        {
            if (!_isOver) _marks.Dispose();
            _isOver = true;
        }
    }

    /// <summary>
    /// The mark only rises: a database that was replaced by an older one while the node runs must not lower it. After a loss it
    /// begins anew, once the journal has an event that was written after the loss and so knows of the loss itself.
    /// </summary>
    private void Mark()
    {
        using var connection = _database.OpenForReading();
        var highest = PostgresSession.Newest(connection, _persistenceId).SequenceNr;
        if (highest <= (_marks.Loss is null ? _marks.Reached : _highestAtStart)) return;
        _marks.WriteReached(highest);
        if (!_isMarked) _marks.WriteRunning(loss: null);
        _isMarked = true;
    }

    /// <summary>
    /// Locks the journal and releases it again, for the plugin. If another data folder wrote last, its process may still run and
    /// not know that it has lost the lock; then this waits until it knows.
    /// </summary>
    /// <returns>The number of the newest event.</returns>
    private static long TakeOver(PostgresDatabase database, string persistenceId, string writer, JournalHost host)
    {
        using var session = new PostgresSession(database.OpenForWriting());
        Lock(session, persistenceId, database, writer);
        var (highest, last) = session.Newest(persistenceId);
        if (highest == 0 || last == writer) return highest;
        host.Warn(
            $"The journal {persistenceId} was last written from another data folder. Waiting for "
            + $"{database.TakeoverPause.TotalSeconds} s, so that a process that still runs there stops first.");
        session.Wait(database.TakeoverPause);
        return highest;
    }

    /// <summary>
    /// A pooler keeps the session of a machine that lost its power, for hours. If that session wrote from this data folder, which
    /// this process holds now, its process is gone.
    /// </summary>
    private static void Lock(PostgresSession session, string persistenceId, PostgresDatabase database, string writer)
    {
        LockHolder? before = null;
        for (var waited = TimeSpan.Zero; waited < LockPatience; waited += SignOfLife)
        {
            if (session.TryLock(persistenceId, SignOfLife)) return;
            var holder = session.HolderOf(persistenceId);
            if (before is not null && holder?.Pid == before.Pid && holder.LastSeen > before.LastSeen)
                throw new UnusableJournalException(
                    $"Another process at {holder.Address} uses the journal {persistenceId} in {database.Name}. If it is another "
                    + "cluster, give this one a name of its own in RAFT_CLUSTER.");
            if (holder is not null && holder == before && session.Newest(persistenceId).Writer == writer)
                session.EndIfIdle(holder);
            before = holder;
        }

        var end = before is null ? "" : $" with SELECT pg_terminate_backend({before.Pid})";
        throw new UnusableJournalException(
            $"A session that shows no sign of life holds the journal {persistenceId} in {database.Name}. If its process is gone "
            + $"and a pooler has kept it, end it{end}.");
    }

    private static string? Missing(long highest, JournalMarks marks, string persistenceId, bool hadFile) =>
        highest == 0 && marks.Exist ? $"the database has no journal {persistenceId} any more"
        : highest < marks.Reached ? string.Create(
            CultureInfo.InvariantCulture, $"the journal ends with event {highest}, but it once had event {marks.Reached}")
        : highest == 0 && hadFile ? $"the database has no journal {persistenceId}, and the data folder has one in SQLite"
        : null;

    private static string WriterOf(string folder)
    {
        var file = Path.Combine(folder, WriterFile);
        if (File.Exists(file) && File.ReadAllText(file).Trim() is { Length: > 0 } known) return known;
        var created = Guid.NewGuid().ToString("N");
        FileSync.Replace(file, created + "\n");
        return created;
    }
}
