namespace Raft.Actors.AspNetCore.Answers;

/// <summary>Converts times to live for responses.</summary>
internal static class Milliseconds
{
    /// <summary>Rounds up, as the store does; 0 for no time.</summary>
    public static long Of(TimeSpan? time) => (long)Math.Ceiling(time?.TotalMilliseconds ?? 0);
}
