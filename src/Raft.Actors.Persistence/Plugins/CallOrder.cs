namespace Raft.Actors.Persistence.Plugins;

/// <summary>
/// Runs the calls of each persistence id one after the other. A restarted actor then recovers what it was still writing, and the
/// later of two snapshots wins. Thread-safe.
/// </summary>
internal sealed class CallOrder
{
    private readonly Dictionary<string, Task> _last = new(StringComparer.Ordinal);

    public async Task<T> RunAsync<T>(string persistenceId, Func<Task<T>> call)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task? previous;
        lock (_last)
        {
            previous = _last.GetValueOrDefault(persistenceId);
            _last[persistenceId] = done.Task;
        }

        try
        {
            if (previous is not null) await previous.ConfigureAwait(false);
            return await call().ConfigureAwait(false);
        }
        finally
        {
            lock (_last)
            {
                if (_last[persistenceId] == done.Task) _last.Remove(persistenceId);
            }

            done.SetResult();
        }
    }
}
