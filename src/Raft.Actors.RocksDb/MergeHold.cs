using System.Runtime.InteropServices;
using Raft.Actors.Stores;

namespace Raft.Actors.RocksDb;

/// <summary>
/// Stops RocksDB's own merges while the disk is tight. They take the oldest files first, so they write rows again that newer
/// files delete. That fails there, and RocksDB then refuses even merges that fit, until the store is opened again.
/// </summary>
/// <param name="engine">The engine.</param>
/// <param name="db">The database.</param>
/// <param name="isOn">Whether it was opened with <see cref="RocksEngine.Holding"/>.</param>
internal sealed class MergeHold(RocksEngine engine, nint db, bool isOn)
{
    /// <summary>How RocksDB says that another merge has taken one of the files, or that the store is closing.</summary>
    private static readonly string[] Conflicts = ["Operation aborted", "Invalid argument", "Result incomplete"];

    /// <summary>Null after a change that has failed, because RocksDB may have applied it all the same.</summary>
    private bool? _isOn = isOn;

    public bool IsOn => _isOn != false;

    public static bool IsNeeded(long storeBytes, long freeBytes) => freeBytes < Math.Min(storeBytes, DiskBudget.MaxMergeBytes);

    /// <summary>Called before each commit, since new files are what makes RocksDB begin a merge.</summary>
    public void Update(long storeBytes, long freeBytes)
    {
        var isNeeded = IsNeeded(storeBytes, freeBytes);
        if (_isOn != isNeeded)
        {
            _isOn = null;
            nint error = 0;
            Native.SetOptions(db, 1, ["disable_auto_compactions"], [isNeeded ? "true" : "false"], ref error);
            RocksEngine.Check(error);
            _isOn = isNeeded;
        }

        if (isNeeded && RowFiles.Of(db).NewestSmall(maxBytes: freeBytes / 2) is [_, ..] names) Join(names);
    }

    /// <summary>Each scan opens all new files, so they become one. That needs no room for the older rows.</summary>
    private void Join(string[] names)
    {
        nint error = 0, created = 0;
        nuint count = 0;
        Native.CompactFiles(db, engine.Joining, names, (nuint)names.Length, 0, -1, ref created, ref count, 0, ref error);
        if (created != 0) Native.FileNamesDestroy(created, count);
        var text = Marshal.PtrToStringUTF8(error) ?? "";
        if (Conflicts.Any(conflict => text.StartsWith(conflict, StringComparison.Ordinal))) Native.Free(error);
        else RocksEngine.Check(error);
    }
}
