using Microsoft.Data.Sqlite;
using Raft.Actors.Sql;
using Raft.Actors.Storage;

namespace Raft.Actors.Sqlite;

/// <summary>What the errors of SQLite mean.</summary>
internal static class SqliteErrors
{
    /// <summary>
    /// The free space below which SQLite can't open a database, and reports that or an I/O error without the reason.
    /// </summary>
    private const long LeastRoom = 128 * 1024;

    /// <summary>SQLite's codes for a failed sync of a file and of a folder.</summary>
    private static readonly int[] FailedSyncs = [1034, 1290];

    /// <summary>Returns whether the disk did not take what was to become durable.</summary>
    public static bool IsFailedSync(Exception failure) =>
        failure is FailedSyncException || (failure is SqliteException e && FailedSyncs.Contains(e.SqliteExtendedErrorCode));

    /// <summary>Returns whether a failure was caused by a full disk.</summary>
    /// <param name="failure">The failure.</param>
    /// <param name="folder">The folder on the disk.</param>
    public static bool IsDiskFull(Exception failure, string folder) => failure is SqliteException e
        ? e.SqliteErrorCode == JournalFile.DiskIsFull || DiskFull.RoomAt(folder) < LeastRoom
        : DiskFull.IsCause(failure);
}
