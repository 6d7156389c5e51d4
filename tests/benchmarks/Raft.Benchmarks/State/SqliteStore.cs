using Raft.Actors.Stores;
using SQLitePCL;

namespace Raft.Benchmarks.State;

/// <summary>
/// The other candidate for the state store, as far as the comparison needs it. The keys are in an index of their own: in a table
/// without row ids, each value of a kilobyte would take a page.
/// </summary>
internal sealed class SqliteStore : IDisposable
{
    private readonly sqlite3 _db;
    private readonly sqlite3_stmt _get, _put, _delete;

    public SqliteStore(string path, long cacheBytes)
    {
        Batteries_V2.Init();
        Check(raw.sqlite3_open(path, out _db));
        Execute(
            $"""
            PRAGMA page_size = 8192; PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;
            PRAGMA cache_size = -{cacheBytes / 1024}; PRAGMA journal_size_limit = 0;
            CREATE TABLE IF NOT EXISTS rows (key BLOB UNIQUE, value BLOB)
            """);
        _get = Prepare("SELECT value FROM rows WHERE key = ?");
        _put = Prepare("INSERT INTO rows VALUES (?, ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value");
        _delete = Prepare("DELETE FROM rows WHERE key = ?");
    }

    public byte[]? Get(byte[] key)
    {
        raw.sqlite3_bind_blob(_get, 1, key);
        var value = Check(raw.sqlite3_step(_get)) == raw.SQLITE_ROW ? raw.sqlite3_column_blob(_get, 0).ToArray() : null;
        raw.sqlite3_reset(_get);
        return value;
    }

    public void Commit(IEnumerable<StoreChange> changes)
    {
        Execute("BEGIN");
        foreach (var (key, value) in changes)
        {
            var statement = value is null ? _delete : _put;
            raw.sqlite3_bind_blob(statement, 1, key);
            if (value is not null) raw.sqlite3_bind_blob(statement, 2, value);
            Check(raw.sqlite3_step(statement));
            raw.sqlite3_reset(statement);
        }

        Execute("COMMIT");
    }

    /// <summary>A full VACUUM would free more, but no commit could be made until it has copied all rows.</summary>
    public void Reclaim() => Execute("PRAGMA incremental_vacuum; PRAGMA wal_checkpoint(TRUNCATE)");

    public void Dispose()
    {
        foreach (var statement in (sqlite3_stmt[])[_get, _put, _delete]) statement.Dispose();
        _db.Dispose();
    }

    private void Execute(string sql) => Check(raw.sqlite3_exec(_db, sql));

    private sqlite3_stmt Prepare(string sql)
    {
        Check(raw.sqlite3_prepare_v2(_db, sql, out var statement));
        return statement;
    }

    private int Check(int result) => result is raw.SQLITE_OK or raw.SQLITE_ROW or raw.SQLITE_DONE
        ? result
        : throw new IOException(raw.sqlite3_errmsg(_db).utf8_to_string());
}
