namespace Raft.Actors.Groups;

/// <summary>Lets work that needs a leader outlast an election.</summary>
internal static class LeaderSearch
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>A look that finds no leader waits for every silent node, such as a dead leader, so it must end early.</summary>
    private static readonly TimeSpan MaxLook = TimeSpan.FromSeconds(2);

    /// <summary>Returns the part of a timeout that one look may take.</summary>
    public static TimeSpan LookOf(TimeSpan timeout) => timeout >= TimeSpan.Zero && timeout < MaxLook ? timeout : MaxLook;

    /// <summary>Repeats a step while no node leads, or one is silent or down. The step gets the time for its look.</summary>
    public static async Task<T> RepeatAsync<T>(Func<TimeSpan, Task<T>> step, TimeSpan timeout, CancellationToken stop)
    {
        using var limit = new CancellationTokenSource(timeout);
        while (true)
        {
            try
            {
                return await step(LookOf(timeout)).ConfigureAwait(false);
            }
            catch (RaftGroupException e) when (e is NoAnswerException or NodeDownException && !limit.IsCancellationRequested)
            {
                await Pause.ForAsync(Interval, stop).ConfigureAwait(false);
            }
        }
    }
}
