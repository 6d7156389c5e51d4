namespace Raft.Actors.Sqlite;

/// <summary>
/// A slow action that covers all that was asked before it began, such as a sync. Those who ask while it runs share the next run.
/// Thread-safe.
/// </summary>
/// <param name="sync">The action. It runs on a thread of the pool, one run at a time.</param>
internal sealed class SharedSync(Action sync)
{
    private readonly Lock _lock = new();
    private Task _running = Task.CompletedTask;
    private Task? _next;

    /// <summary>Returns a task that ends with a run that begins after this call, and fails if that run does.</summary>
    public Task RunAsync()
    {
        lock (_lock)
        {
            var former = _running;
            return _next ??= Task.Run(() => RunAfterAsync(former));
        }
    }

    private async Task RunAfterAsync(Task former)
    {
        await former.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock) (_running, _next) = (_next!, null);
        sync();
    }
}
