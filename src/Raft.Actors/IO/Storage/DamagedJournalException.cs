namespace Raft.Actors.Storage;

/// <summary>An event that the node needs is missing or damaged.</summary>
/// <param name="sequenceNr">The event's sequence number.</param>
/// <param name="problem">What is wrong with it, as a clause.</param>
internal sealed class DamagedJournalException(long sequenceNr, string problem) : Exception(problem)
{
    /// <summary>The event's sequence number.</summary>
    public long SequenceNr { get; } = sequenceNr;
}
