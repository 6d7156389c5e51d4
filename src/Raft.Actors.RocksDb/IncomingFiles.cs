using Raft.Actors.Stores;

namespace Raft.Actors.RocksDb;

/// <summary>
/// Writes the changes of a commit as sorted files, which RocksDB then adopts in one step. They come sorted, so RocksDB's own log
/// and write buffer would only copy them twice more. Each table gets files of its own: rows that are only appended then overlap
/// with nothing, and are never written again.
/// </summary>
internal sealed class IncomingFiles(RocksEngine engine, string folder) : IDisposable
{
    private const int MaxFileBytes = 64 << 20;
    private const string Extension = ".incoming";

    private readonly List<string> _paths = [];
    private nint _writer;
    private byte _table;
    private long _bytes;

    /// <summary>Deletes the files that a process left when it ended.</summary>
    public static void DeleteIn(string folder)
    {
        foreach (var path in Directory.GetFiles(folder, $"*{Extension}")) File.Delete(path);
    }

    public void Add(StoreChange change)
    {
        var (key, value) = change;
        if (_writer == 0 || key[0] != _table || _bytes >= MaxFileBytes) Begin(key[0]);
        nint error = 0;
        if (value is null) Native.WriterDelete(_writer, key, (nuint)key.Length, ref error);
        else Native.WriterPut(_writer, key, (nuint)key.Length, value, (nuint)value.Length, ref error);
        RocksEngine.Check(error);
        _bytes += key.Length + (value?.Length ?? 0);
    }

    /// <summary>Makes the files a part of the database. RocksDB syncs them, its folder and its list of files.</summary>
    public void AddTo(nint db)
    {
        Finish();
        if (_paths.Count == 0) return;
        nint error = 0;
        Native.IngestExternalFile(db, [.. _paths], (nuint)_paths.Count, engine.Ingesting, ref error);
        RocksEngine.Check(error);
    }

    public void Dispose()
    {
        if (_writer != 0) Native.WriterDestroy(_writer);
        foreach (var path in _paths) File.Delete(path);
    }

    private void Begin(byte table)
    {
        Finish();
        _paths.Add(Path.Combine(folder, $"{_paths.Count}{Extension}"));

        // A file that is left may be a second name of one that the database has, and must not be overwritten.
        File.Delete(_paths[^1]);
        (_writer, _table, _bytes) = (Native.WriterCreate(engine.Writing, engine.Options), table, 0);
        nint error = 0;
        Native.WriterOpen(_writer, _paths[^1], ref error);
        RocksEngine.Check(error);
    }

    private void Finish()
    {
        if (_writer == 0) return;
        nint error = 0;
        Native.WriterFinish(_writer, ref error);
        Native.WriterDestroy(_writer);
        _writer = 0;
        RocksEngine.Check(error);
    }
}
