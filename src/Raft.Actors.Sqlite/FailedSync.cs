using System.Diagnostics.CodeAnalysis;
using Microsoft.Data.Sqlite;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>
/// Ends the process when the disk did not take what was to become durable. Nobody knows then what is on the disk: the operating
/// system reports the failure once and goes on serving the lost pages from memory. The next process reads the disk.
/// </summary>
internal static class FailedSync
{
    /// <summary>SQLite's codes for a failed sync of a file and of a folder.</summary>
    private static readonly int[] Codes = [1034, 1290];

    /// <summary>Returns whether a failure is that of a sync.</summary>
    public static bool IsCause(Exception failure) =>
        failure is FailedSyncException || (failure is SqliteException e && Codes.Contains(e.SqliteExtendedErrorCode));

    /// <summary>Ends the process at once: an orderly shutdown would sync again, and that would succeed.</summary>
    /// <param name="journal">The path of the journal.</param>
    /// <param name="failure">The failure.</param>
    [DoesNotReturn]
    public static void EndProcess(string journal, Exception failure) => Environment.FailFast(
        $"The disk failed to store what was written to {journal}: {failure.Message} Exiting, so that a new process finds out "
        + "what is on the disk. Nothing that may be missing was acknowledged. If this happens again, replace the disk.");
}
