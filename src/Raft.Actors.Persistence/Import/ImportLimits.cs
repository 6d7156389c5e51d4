namespace Raft.Actors.Persistence.Import;

/// <summary>The limits of an import.</summary>
/// <param name="RecentActors">So many of the actors with the newest events are read again, whatever their summaries say.</param>
/// <param name="MemoryBytes">What it may use for its records of the actors. The process also runs a node.</param>
internal sealed record ImportLimits(int RecentActors, long MemoryBytes)
{
    public static ImportLimits Default => new(100, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2);
}
