namespace Raft.Actors.Postgres;

/// <summary>The options of <c>WithPostgresJournal</c>.</summary>
public sealed class PostgresJournalOptions
{
    /// <summary>
    /// A folder for this node only that survives its restarts; null for none. Marks in it reveal what the database lost while the
    /// process was down. Without it, only running peers notice that, and the nodes wait 15 s after a process that was killed.
    /// <c>raft recover</c> needs it.
    /// </summary>
    public string? Folder { get; set; }
}
