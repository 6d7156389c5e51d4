using System.Globalization;
using Microsoft.Data.Sqlite;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>
/// Returns the space of deleted events to the file system. SQLite fills the gaps in the database file with pages from its end, a
/// few at a time (<c>auto_vacuum = INCREMENTAL</c>).
/// </summary>
internal static class JournalSpace
{
    /// <summary>
    /// Pages that one step frees: 1 MiB. A step holds SQLite's lock for a few milliseconds, and the node's writes wait for it.
    /// </summary>
    public const int PagesPerStep = 256;

    /// <summary>A disk is tight if the journal could give back more than this part of its free space.</summary>
    public const int TightShare = 16;

    private const int PageBytes = 4096;

    /// <summary>On a tight disk a step frees up to so many times as much.</summary>
    private const int MaxHaste = 8;

    private const string Incremental = "2";

    /// <summary>Sets up a file that has no table yet. Later SQLite ignores the setting.</summary>
    /// <param name="connection">A connection to the database.</param>
    /// <exception cref="SqliteException">The journal can't be used.</exception>
    public static void Begin(SqliteConnection connection) => JournalFile.Pragma(connection, "auto_vacuum = INCREMENTAL");

    /// <summary>
    /// Converts the file of an earlier version, which can't shrink, by writing it anew in one transaction. If that fails, as on a
    /// disk without room for a second copy, the file stays as it is, and the next start tries again.
    /// </summary>
    /// <param name="connection">A connection to the database, which nobody else uses.</param>
    /// <param name="file">The file.</param>
    /// <param name="host">Logs.</param>
    public static void Convert(SqliteConnection connection, JournalFile file, JournalHost host)
    {
        if (JournalFile.Pragma(connection, "auto_vacuum") == Incremental) return;
        try
        {
            if (DiskFull.RoomAt(file.Folder) < 3 * file.DatabaseBytes) return;
            host.Info($"{file.Path} is being rewritten, once, so that it can shrink from now on.");
            Begin(connection);
            using var vacuum = JournalFile.Command(connection, "VACUUM");
            vacuum.CommandTimeout = 0;
            vacuum.ExecuteNonQuery();
            JournalFile.Checkpoint(connection, "TRUNCATE");
        }
        catch (Exception e) when (e is SqliteException or IOException or UnauthorizedAccessException)
        {
            host.Warn($"{file.Path} can't shrink yet, because it could not be rewritten: {e.Message}");
        }
    }

    /// <summary>Frees the next pages, if there are so many that the file is worth shrinking.</summary>
    /// <param name="connection">A connection to the database.</param>
    /// <param name="room">The free bytes on its disk.</param>
    /// <param name="isIdle">Whether no write would have to wait.</param>
    /// <returns>Whether the next step should follow soon: nobody writes, or the state stores need the space.</returns>
    /// <exception cref="SqliteException">The disk failed, or another writer held the lock for too long.</exception>
    public static bool Shrink(SqliteConnection connection, long room, bool isIdle)
    {
        var free = long.Parse(JournalFile.Pragma(connection, "freelist_count"), CultureInfo.InvariantCulture);
        if (free < PagesPerStep) return false;
        var isTight = free * PageBytes > room / TightShare;

        // The pages that move pass through the write-ahead log, so a full disk has room only for small steps.
        var pages = isTight ? Math.Clamp(room / 8 / PageBytes, PagesPerStep, MaxHaste * PagesPerStep) : PagesPerStep;
        using var command = JournalFile.Command(connection, FormattableString.Invariant($"PRAGMA incremental_vacuum({pages})"));
        command.ExecuteNonQuery();

        // SQLite cuts the file when it moves the shorter one out of the write-ahead log.
        JournalFile.Checkpoint(connection, "PASSIVE");
        return isIdle || isTight;
    }
}
