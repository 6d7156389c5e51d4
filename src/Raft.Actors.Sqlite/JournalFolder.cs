using System.Data.Common;
using Microsoft.Data.Sqlite;
using Raft.Actors.Configuration;
using Raft.Actors.Storage;

namespace Raft.Actors.Sqlite;

/// <summary>A locked folder whose journal is on the disk, and syncs each commit.</summary>
internal sealed class JournalFolder : IDisposable
{
    private const long SynchronousFull = 2;

    private readonly FileStream _lock;

    private JournalFolder(string path)
    {
        Directory.CreateDirectory(path);
        _lock = new FileStream(Path.Combine(path, "lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        ConnectionString = new SqliteConnectionStringBuilder { DataSource = Path.Combine(path, "journal.db") }.ToString();
    }

    public string ConnectionString { get; }

    /// <exception cref="RaftConfigurationException">Another node uses the folder, or the file can't be used.</exception>
    public static JournalFolder Open(string path)
    {
        JournalFolder? folder = null;
        try
        {
            folder = new JournalFolder(path);
            folder.Prepare();
            return folder;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SqliteException)
        {
            folder?.Dispose();
            throw new RaftConfigurationException(
                $"The journal in {path} can't be used ({e.Message.TrimEnd('.')}): check that no other process uses the folder, "
                + "that this process may write to it, and that its disk is local and works.",
                e);
        }
    }

    /// <summary>On macOS an ordinary sync leaves the data in the cache of the drive. Other systems ignore the pragma.</summary>
    public static void UseFullSync(DbConnection connection) => Pragma(connection, "fullfsync = ON");

    public void Dispose()
    {
        using var connection = new SqliteConnection(ConnectionString);
        SqliteConnection.ClearPool(connection);
        _lock.Dispose();
    }

    private void Prepare()
    {
        using var connection = new SqliteConnection(ConnectionString);
        PrivateFiles.PrepareDatabase(new SqliteConnectionStringBuilder(ConnectionString).DataSource);
        connection.Open();
        UseFullSync(connection);
        if (Pragma(connection, "journal_mode = WAL") is not "wal") throw new IOException("SQLite can't keep a write-ahead log");

        // After SIGKILL, the end of the write-ahead log may be only in memory. The node would report it as durable.
        if (Pragma(connection, "wal_checkpoint(FULL)") is not 0L) throw new IOException("another connection blocks a checkpoint");

        // The plugin opens its own connections, so the default of this build of SQLite decides.
        if (Pragma(connection, "synchronous") is not >= SynchronousFull)
            throw new IOException("this build of SQLite does not sync each commit");
    }

    private static object? Pragma(DbConnection connection, string pragma)
    {
        using var command = connection.CreateCommand();
        command.CommandText = $"PRAGMA {pragma}";
        return command.ExecuteScalar();
    }
}
