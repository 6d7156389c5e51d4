using Microsoft.Data.Sqlite;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Raft.Actors.Storage;

namespace Raft.Actors.Sqlite;

/// <summary>
/// Measures the disk of a journal's file with a few small synced writes to a temporary file next to it, which it deletes.
/// </summary>
/// <param name="folder">The folder of the journal.</param>
/// <param name="journal">The journal's file.</param>
/// <param name="monitor">Knows of damage and of the disk.</param>
internal sealed class DiskProbe(string folder, JournalFile journal, SqliteMonitor monitor)
{
    private const int WriteBytes = 4096;
    private const string FileName = "disk-probe";

    /// <summary>Measures, on this thread.</summary>
    public DiskDiagnostics Measure()
    {
        var found = new DiskDiagnostics(folder, 0, 0, 0, "", [], Problem: null);
        try
        {
            using var read = monitor.Reads.Begin();
            var drive = new DriveInfo(folder);
            found = found with { FreeBytes = drive.AvailableFreeSpace, TotalBytes = drive.TotalSize };
            found = found with { JournalBytes = journal.DatabaseBytes + journal.LogBytes };
            found = found with { JournalLogBytes = journal.LogBytes, JournalDamage = monitor.Damage };
            if (monitor.Health.WhyReadOnly is { } why) return found with { Problem = $"accepts no writes: {why}." };
            found = found with { JournalMode = journal.Mode() };
            return found with { SyncMicroseconds = Sync(Path.Combine(folder, FileName)) };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SqliteException or ObjectDisposedException)
        {
            return found with { Problem = $"can't write to {folder}: {e.Message}" };
        }
    }

    private static long[] Sync(string file)
    {
        using var stream = new FileStream(
            file, FileMode.Create, FileAccess.Write, FileShare.Delete, bufferSize: 0, FileOptions.DeleteOnClose);
        var block = new byte[WriteBytes];
        return SharedProbe.Time(() =>
        {
            stream.Write(block);
            FileSync.Flush(stream.SafeFileHandle, file);
        });
    }
}
