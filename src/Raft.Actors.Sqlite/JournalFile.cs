using System.Globalization;
using Microsoft.Data.Sqlite;
using Raft.Actors.Serialization;
using Raft.Actors.Sql;
using Raft.Actors.Storage;

namespace Raft.Actors.Sqlite;

/// <summary>
/// The SQLite database of a node's journal, and its write-ahead log. Akka.Persistence reads and writes its events. Only SQLite
/// may open the database file: closing it anywhere else in the process would release SQLite's locks on it.
/// </summary>
/// <param name="path">The full path of the database file.</param>
internal sealed class JournalFile(string path)
{
    /// <summary>SQLite's error code of a full disk.</summary>
    public const int DiskIsFull = 13;

    /// <summary>How long a write waits for another one, such as a checkpoint of the journal's monitor.</summary>
    private const int LockTimeoutSeconds = 5;

    /// <summary>
    /// The size in bytes to which SQLite cuts the write-ahead log when it overwrites it from its start. It does that every 4 MB,
    /// unless a reader made the log grow.
    /// </summary>
    private const int UsualLogBytes = 8 * 1024 * 1024;

    /// <summary>
    /// The table that Akka.Persistence.Sql uses, without the indexes that only its queries use and without the AUTOINCREMENT
    /// counter: each would be one more page to write and sync with every event.
    /// </summary>
    private const string Table = """
        CREATE TABLE IF NOT EXISTS journal (
          ordering INTEGER PRIMARY KEY,
          created INTEGER NOT NULL,
          deleted INTEGER NOT NULL,
          persistence_id TEXT NOT NULL,
          sequence_number INTEGER NOT NULL,
          message BLOB NOT NULL,
          tags TEXT,
          manifest TEXT,
          identifier INTEGER,
          writer_uuid TEXT,
          UNIQUE (persistence_id, sequence_number))
        """;

    /// <summary>The path of the database file.</summary>
    public string Path => path;

    /// <summary>The folder of the database file.</summary>
    public string Folder => System.IO.Path.GetDirectoryName(LogPath)!;

    /// <summary>
    /// The path of the write-ahead log, which SQLite creates beside the database and deletes with the last connection.
    /// </summary>
    public string LogPath { get; } = System.IO.Path.GetFullPath(path + "-wal");

    /// <summary>The connection string for Akka.Persistence.Sql.</summary>
    public string ConnectionString => new SqliteConnectionStringBuilder { DataSource = path, Pooling = true }.ToString();

    /// <summary>The size of the database file in bytes; 0 if it does not exist.</summary>
    public long DatabaseBytes => LengthOf(path);

    /// <summary>The size of the write-ahead log in bytes; 0 if it does not exist.</summary>
    public long LogBytes => LengthOf(LogPath);

    /// <summary>Whether the database file exists, even if it is empty.</summary>
    public bool Exists => File.Exists(path);

    /// <summary>Whether the write-ahead log exists, even if it is empty.</summary>
    public bool HasLog => File.Exists(LogPath);

    /// <summary>Returns the journal that a connection string names.</summary>
    public static JournalFile Of(string connectionString) => new(new SqliteConnectionStringBuilder(connectionString).DataSource);

    /// <summary>
    /// Returns the number of events that were ever stored, by all persistent actors: the newest row of each is never deleted.
    /// </summary>
    /// <exception cref="SqliteException">The journal can't be read.</exception>
    public static long EventCount(SqliteConnection connection) =>
        long.TryParse(
            Query(connection, "SELECT MAX(ordering) FROM journal"), NumberStyles.None, CultureInfo.InvariantCulture, out var last)
            ? last
            : 0;

    /// <summary>Returns when the newest event was stored. Unlike the time of a file, that survives a copy.</summary>
    public static DateTime LastEventAt(SqliteConnection connection) =>
        connection.Scalar("SELECT created FROM journal ORDER BY ordering DESC LIMIT 1") is long ticks
            ? new DateTime(Math.Clamp(ticks, 0, DateTime.MaxValue.Ticks), DateTimeKind.Utc)
            : default;

    /// <summary>Returns the persistence ids of the nodes that have events.</summary>
    /// <exception cref="SqliteException">The journal can't be read.</exception>
    public static string[] Groups(SqliteConnection connection) => Query(
            connection,
            $"""
            SELECT group_concat(persistence_id, ' ') FROM journal
            WHERE ordering IN (SELECT MAX(ordering) FROM journal GROUP BY persistence_id)
              AND deleted = 0 AND identifier = {RaftSerializer.Id}
            """)
        .Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>
    /// Moves the contents of the write-ahead log into the database file and syncs both, as far as readers permit.
    /// </summary>
    /// <param name="connection">A connection to the database.</param>
    /// <param name="mode">The checkpoint mode of SQLite: PASSIVE blocks no writer, TRUNCATE also empties the log file.</param>
    /// <exception cref="SqliteException">The disk failed.</exception>
    public static void Checkpoint(SqliteConnection connection, string mode) => Pragma(connection, $"wal_checkpoint({mode})");

    /// <summary>Executes a pragma and returns its first value; an empty text if it has none.</summary>
    /// <exception cref="SqliteException">The journal can't be used.</exception>
    public static string Pragma(SqliteConnection connection, string pragma) => Query(connection, $"PRAGMA {pragma}");

    /// <summary>Executes a statement and returns its first value; an empty text if it has none.</summary>
    /// <exception cref="SqliteException">The journal can't be used.</exception>
    public static string Query(SqliteConnection connection, string sql) =>
        Convert.ToString(connection.Scalar(sql), CultureInfo.InvariantCulture) ?? "";

    /// <summary>Returns the mode in which the journal is written, such as <c>wal, synchronous 2</c>.</summary>
    /// <exception cref="SqliteException">The journal can't be read.</exception>
    public string Mode()
    {
        using var connection = OpenForReading();
        return $"{Pragma(connection, "journal_mode")}, synchronous {Pragma(connection, "synchronous")}";
    }

    /// <summary>
    /// Opens the journal, creates it if it does not exist, and verifies the settings that make a commit durable.
    /// </summary>
    /// <returns>A connection outside of the pool. While it is open, SQLite keeps the file of the write-ahead log.</returns>
    /// <exception cref="UnusableJournalException">The journal mode does not survive a power failure.</exception>
    /// <exception cref="SqliteException">The journal can't be used.</exception>
    public SqliteConnection Open()
    {
        PrivateFiles.PrepareDatabase(path);
        return Connect($"{ConnectionString};Pooling=False", connection =>
        {
            JournalSpace.Begin(connection);
            var mode = Pragma(connection, "journal_mode = WAL");
            var synchronous = Pragma(connection, "synchronous");
            if (mode != "wal" || synchronous != "2")
                throw new UnusableJournalException(
                    $"{path} has journal_mode {mode} and synchronous {synchronous}. They must be wal and 2 (FULL), or a power "
                    + "failure can lose acknowledged writes. Do not put the data folder on a network drive.");
            Query(connection, Table);
        });
    }

    /// <summary>Opens a connection that changes the journal and waits for the lock of another writer.</summary>
    /// <returns>A connection outside of the pool, which syncs every commit.</returns>
    /// <exception cref="SqliteException">The journal can't be used.</exception>
    public SqliteConnection OpenForWriting() =>
        Connect($"{ConnectionString};Pooling=False;Default Timeout={LockTimeoutSeconds}", connection =>
        {
            Pragma(connection, "synchronous = FULL");
            Pragma(connection, $"journal_size_limit = {UsualLogBytes}");

            // SQLite looks again after a few milliseconds; Microsoft.Data.Sqlite would sleep for 150.
            Pragma(connection, $"busy_timeout = {LockTimeoutSeconds * 1000}");
        });

    /// <summary>Opens a connection of the pool.</summary>
    /// <exception cref="SqliteException">The journal can't be read.</exception>
    public SqliteConnection OpenForReading() => Connect(ConnectionString);

    /// <summary>Closes the connections of the pool; those in use close when they are returned.</summary>
    public void ClearPool()
    {
        using var connection = new SqliteConnection(ConnectionString);
        SqliteConnection.ClearPool(connection);
    }

    /// <summary>
    /// Makes everything durable that can be read from the journal. After SIGKILL or a failed sync, SQLite reads from its
    /// write-ahead log what may be only in the memory of the operating system, and a power failure would lose it.
    /// </summary>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="SqliteException">The disk failed.</exception>
    public void Sync()
    {
        if (HasLog) FileSync.File(LogPath);
        FileSync.Folder(Folder);
        // After a failed sync, Linux considers the pages written. A checkpoint writes them again, elsewhere.
        using var connection = OpenForReading();
        CheckpointIfRoom(connection, "PASSIVE");
    }

    /// <summary>Like <see cref="Checkpoint"/>, but a full disk is no failure.</summary>
    public static void CheckpointIfRoom(SqliteConnection connection, string mode)
    {
        try
        {
            Checkpoint(connection, mode);
        }
        catch (SqliteException e) when (e.SqliteErrorCode == DiskIsFull)
        {
            // The log is synced and remains unchanged.
        }
    }

    /// <summary>On macOS an ordinary sync leaves the data in the cache of the drive. Other systems ignore the pragma.</summary>
    public static void UseFullSync(SqliteConnection connection) => Pragma(connection, "fullfsync = ON");

    /// <summary>Creates a command with the values of its parameters <c>$1</c>, <c>$2</c> and so on.</summary>
    public static SqliteCommand Command(SqliteConnection connection, string sql, params object[] values)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;
        foreach (var (i, value) in values.Index()) command.Parameters.AddWithValue($"${i + 1}", value);
        return command;
    }

    private static SqliteConnection Connect(string connectionString, Action<SqliteConnection>? prepare = null) =>
        new SqliteConnection(connectionString).Opened(connection =>
        {
            UseFullSync(connection);
            prepare?.Invoke(connection);
        });

    private static long LengthOf(string file) => new FileInfo(file) is { Exists: true } found ? found.Length : 0;
}
