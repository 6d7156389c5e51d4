namespace Raft.ReplicatedActors.Protocol;

/// <summary>Picks the slow commands that hold up the most calls, so that older and harmless ones don't hide them.</summary>
internal static class LongestQueues
{
    public const int Max = 10;

    public static IEnumerable<RunningInGroup> Of(IEnumerable<RunningInGroup> commands) => commands
        .Where(one => one is { IsSlow: true, Behind: > 0 })
        .OrderByDescending(one => one.Behind)
        .ThenByDescending(one => one.Age)
        .Take(Max);
}
