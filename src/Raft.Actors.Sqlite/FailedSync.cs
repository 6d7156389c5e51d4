using Microsoft.Data.Sqlite;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>Recognises that the disk did not take what was to become durable.</summary>
internal static class FailedSync
{
    /// <summary>SQLite's codes for a failed sync of a file and of a folder.</summary>
    private static readonly int[] Codes = [1034, 1290];

    /// <summary>Returns whether a failure is that of a sync.</summary>
    public static bool IsCause(Exception failure) =>
        failure is FailedSyncException || (failure is SqliteException e && Codes.Contains(e.SqliteExtendedErrorCode));
}
