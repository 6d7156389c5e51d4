namespace Raft.Actors.Sql;

/// <summary>What a journal needs of the process that opens it.</summary>
internal sealed record JournalHost
{
    /// <summary>Logs what the journal does.</summary>
    public Action<string> Info { get; init; } = static _ => { };

    /// <summary>Logs a warning.</summary>
    public Action<string> Warn { get; init; } = static _ => { };
}
