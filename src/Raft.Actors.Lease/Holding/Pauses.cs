namespace Raft.Actors.Lease.Holding;

/// <summary>Waiting that continues on the thread that ends it, so that a run in virtual time repeats.</summary>
internal static class Pauses
{
    /// <summary>Waits until the time is up or the token is cancelled, and throws in neither case.</summary>
    public static async Task PauseAsync(this TimeProvider time, TimeSpan pause, CancellationToken cancellationToken)
    {
        // A timer counts whole milliseconds, and with less it would fire at once.
        var whole = TimeSpan.FromMilliseconds(Math.Ceiling(pause.TotalMilliseconds));
        await new TaskCompletionSource().Task.WaitAsync(whole, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
