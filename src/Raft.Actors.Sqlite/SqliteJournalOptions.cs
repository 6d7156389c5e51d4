namespace Raft.Actors.Sqlite;

/// <summary>The options of <c>WithSqliteJournal</c>.</summary>
public sealed class SqliteJournalOptions
{
    /// <summary>
    /// Whether the process ends at once when the disk fails to sync the journal. Only a new process can find out what is on the
    /// disk. Without this, the journal refuses all further writes and keeps its folder locked, and the liveness check of every
    /// group fails, so that whoever watches it restarts the process. No acknowledged command is lost either way.
    /// </summary>
    public bool EndProcessAfterFailedSync { get; set; }
}
