namespace Raft.Actors.Sql;

/// <summary>A journal can't be opened. The message is one line that says what is wrong and what to do.</summary>
/// <param name="message">One line for the user.</param>
/// <param name="inner">The cause, if there is one.</param>
internal sealed class UnusableJournalException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Whether the journal only lacks room, and can be opened once there is some.</summary>
    public bool IsDiskFull { get; init; }
}
