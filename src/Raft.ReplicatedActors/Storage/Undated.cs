namespace Raft.ReplicatedActors.Storage;

/// <summary>
/// What a reminder has in place of a date if it is due for a new leader. The values lie before all dates, so a leader finds those
/// actors in the table of due ones without looking at any other.
/// </summary>
internal static class Undated
{
    /// <summary>Due for each leader that is not already at work for the actor.</summary>
    public const long ForNextLeader = long.MinValue;

    /// <summary>The same, for a workflow that is paused while some of its attempts go on.</summary>
    public const long ForNextLeaderOfPaused = ForNextLeader + 2 + uint.MaxValue;

    /// <summary>The first value that is a date.</summary>
    public const long End = long.MinValue / 2;

    /// <summary>Returns the value that is due for a leader with any other build of the program.</summary>
    public static long ForOtherBuild(uint build) => ForNextLeader + 1 + build;

    public static bool Is(long due) => due < End;

    /// <summary>Whether only a paused workflow has this value.</summary>
    public static bool IsOfPause(long due) => due is > ForNextLeader and <= ForNextLeaderOfPaused;
}
