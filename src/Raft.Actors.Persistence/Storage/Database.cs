using Raft.Actors.StateMachines;
using Raft.Actors.Storage;
using SQLitePCL;

namespace Raft.Actors.Persistence.Storage;

/// <summary>
/// A SQLite database that lives as long as one state machine. The node's journal is what is durable, so this has no journal and
/// no sync, and its one transaction never ends: a page reaches the file only when the cache is full.
/// </summary>
internal sealed class Database : IDisposable
{
    private readonly string _path;
    private readonly sqlite3 _handle;
    private readonly List<sqlite3_stmt> _statements = [];

    static Database() => Batteries_V2.Init();

    /// <param name="path">The file, which is replaced; empty for a temporary file of SQLite.</param>
    public Database(string path)
    {
        _path = path;
        if (path.Length > 0) Replace(path);
        Check(raw.sqlite3_open_v2(path, out _handle, raw.SQLITE_OPEN_READWRITE | raw.SQLITE_OPEN_NOMUTEX, null));
        Execute(
            """
            PRAGMA page_size = 8192; PRAGMA cache_size = -32768;
            PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA locking_mode = EXCLUSIVE;
            BEGIN
            """);
    }

    /// <summary>The first failure. Nothing can be rolled back, so no statement runs after it.</summary>
    public StateLostException? Failure { get; private set; }

    public void Execute(string sql) => Check(raw.sqlite3_exec(_handle, sql));

    public Statement Prepare(string sql)
    {
        Check(raw.sqlite3_prepare_v2(_handle, sql, out var statement));
        _statements.Add(statement);
        return new Statement(this, statement);
    }

    /// <exception cref="StateLostException">This result of SQLite is a failure, or an earlier one was.</exception>
    public int Check(int result) => Failure is null && result is raw.SQLITE_OK or raw.SQLITE_ROW or raw.SQLITE_DONE
        ? result
        : throw Fail(raw.sqlite3_errstr(result).utf8_to_string());

    public StateLostException Fail(string why) => Failure ??= new StateLostException(
        $"The events in {(_path.Length > 0 ? _path : "a temporary file")} can't be used ({why}). The node builds them anew from "
        + "its journal; check that the disk works and has room.");

    public void Dispose()
    {
        foreach (var statement in _statements) statement.Dispose();
        _handle.Dispose();
        Remove(_path);
    }

    public static void Remove(string path)
    {
        try
        {
            if (path.Length > 0) File.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next start replaces the file.
        }
    }

    private void Replace(string path)
    {
        try
        {
            File.Delete(path);
            PrivateFiles.Create(path).Dispose();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Fail(e.Message);
        }
    }
}

/// <summary>A prepared statement. <see cref="With(long)"/> binds its parameters in order.</summary>
internal sealed class Statement(Database database, sqlite3_stmt handle)
{
    private int _bound;

    public Statement With(long value) => Bound(raw.sqlite3_bind_int64(handle, ++_bound, value));

    public Statement With(string value) => Bound(raw.sqlite3_bind_text(handle, ++_bound, value));

    public Statement With(ReadOnlySpan<byte> value) => Bound(raw.sqlite3_bind_blob(handle, ++_bound, value));

    public void Run() => First();

    /// <summary>Returns the first column of the first row; 0 if there is none.</summary>
    public long First()
    {
        var value = Step() ? Number(0) : 0;
        Reset();
        return value;
    }

    /// <summary>Reads the rows as they are enumerated.</summary>
    public IEnumerable<T> All<T>(Func<Statement, T> read)
    {
        try
        {
            while (Step()) yield return read(this);
        }
        finally
        {
            Reset();
        }
    }

    public long Number(int column) => raw.sqlite3_column_int64(handle, column);

    public ReadOnlySpan<byte> Bytes(int column) => raw.sqlite3_column_blob(handle, column);

    private bool Step() => database.Check(raw.sqlite3_step(handle)) == raw.SQLITE_ROW;

    private void Reset()
    {
        _bound = 0;
        raw.sqlite3_reset(handle);
    }

    private Statement Bound(int result)
    {
        database.Check(result);
        return this;
    }
}
