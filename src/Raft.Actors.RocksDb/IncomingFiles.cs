using Raft.Actors.Stores;

namespace Raft.Actors.RocksDb;

/// <summary>
/// Writes the changes of a commit as sorted files, which RocksDB then adopts in one step. They come sorted, so RocksDB's own log
/// and write buffer would only copy them twice more. Each table gets files of its own: rows that are only appended then overlap
/// with nothing, and are never written again.
/// </summary>
/// <param name="engine">The engine.</param>
/// <param name="folder">The folder of the database.</param>
/// <param name="cuts">Keys, in order, that no file spans.</param>
internal sealed class IncomingFiles(RocksEngine engine, string folder, byte[][] cuts) : IDisposable
{
    private const int MaxFileBytes = 64 << 20;
    private const string Extension = ".incoming";

    private readonly List<string> _paths = [];
    private nint _writer;
    private byte _table;
    private long _bytes;
    private byte[]? _cut;

    /// <summary>Deletes the files that a process left when it ended.</summary>
    public static void DeleteIn(string folder)
    {
        foreach (var path in Directory.GetFiles(folder, $"*{Extension}")) File.Delete(path);
    }

    public void Add(StoreChange change)
    {
        var (key, value) = change;
        var isCut = _cut is not null && key.AsSpan().SequenceCompareTo(_cut) >= 0;
        if (_writer == 0 || key[0] != _table || _bytes >= MaxFileBytes || isCut) Begin(key);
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
        Native.IngestExternalFile(db, [.. _paths], (nuint)_paths.Count, engine.Linking, ref error);
        if (error == 0) return;

        // RocksDB falls back to copies only for some of the errors with which volumes refuse a link.
        Native.Free(error);
        error = 0;
        Native.IngestExternalFile(db, [.. _paths], (nuint)_paths.Count, engine.Copying, ref error);
        RocksEngine.Check(error);
    }

    public void Dispose()
    {
        if (_writer != 0) Native.WriterDestroy(_writer);
        foreach (var path in _paths) File.Delete(path);
    }

    private void Begin(byte[] key)
    {
        Finish();
        _paths.Add(Path.Combine(folder, $"{_paths.Count}{Extension}"));

        // A file that is left may be a second name of one that the database has, and must not be overwritten.
        File.Delete(_paths[^1]);
        (_writer, _table, _bytes) = (Native.WriterCreate(engine.Writing, engine.Options), key[0], 0);
        _cut = RowFiles.After(key, cuts);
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
