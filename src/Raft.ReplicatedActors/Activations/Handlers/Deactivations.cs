using System.Collections.Concurrent;
using Raft.ReplicatedActors.Activations.Calls;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>
/// Lets the next object for an actor's commands wait until the former one has released what it holds, such as a file.
/// Thread-safe.
/// </summary>
internal sealed class Deactivations
{
    /// <summary>A handler waits only this part of its limit: the former object may hang, or call its own actor.</summary>
    private const int PartOfLimit = 10;

    private readonly ConcurrentDictionary<string, CancellationTokenSource> _open = new(StringComparer.Ordinal);

    /// <summary>An object of an actor is no longer used.</summary>
    /// <returns>What to call when it has ended.</returns>
    public Action Begin(string key)
    {
        var ended = _open[key] = new CancellationTokenSource();
        return () =>
        {
            _open.TryRemove(KeyValuePair.Create(key, ended));
            ended.Cancel();
        };
    }

    /// <summary>On the handler's thread.</summary>
    public async ValueTask WaitAsync(HandlerJob job)
    {
        if (!_open.TryGetValue(job.Key, out var ended)) return;
        await job.PauseAsync(job.Host.HandlerTimeout / PartOfLimit, ended.Token)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        _open.TryRemove(KeyValuePair.Create(job.Key, ended));
    }
}
