using Microsoft.Data.Sqlite;

namespace Raft.Actors.Sqlite;

/// <summary>Something else than the node changed the journal on the disk.</summary>
/// <param name="damage">What is damaged and where, as a sentence without a full stop.</param>
internal sealed class JournalDamagedException(string damage) : Exception(damage)
{
    private const int SqlError = 1;
    private const int Corrupt = 11;
    private const int TooBig = 18;
    private const int Mismatch = 20;
    private const int NotADatabase = 26;

    /// <summary>
    /// Returns whether an exception tells of damage, and not of a file that can't be opened or a disk that failed. SQLite reports
    /// a damaged name of a column as an error in the statement.
    /// </summary>
    public static bool IsDamage(Exception e) => e is JournalDamagedException
        || e is SqliteException { SqliteErrorCode: SqlError or Corrupt or TooBig or Mismatch or NotADatabase };

    /// <summary>
    /// Returns whether reading events failed because of what is in the journal: it is damaged, or a row has values of other
    /// types.
    /// </summary>
    public static bool IsUnreadable(Exception e) => e.GetBaseException() switch
    {
        SqliteException cause => IsDamage(cause),
        IOException or OperationCanceledException or ObjectDisposedException or OutOfMemoryException => false,
        _ => true,
    };
}
