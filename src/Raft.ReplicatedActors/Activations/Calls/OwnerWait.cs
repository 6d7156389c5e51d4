namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Lets the commands of one run wait before they borrow an answer, because its owner may be in a slower branch. Thread-safe.
/// </summary>
/// <param name="job">The handler's job.</param>
/// <param name="pause">Waits.</param>
internal sealed class OwnerWait(ActorJob job, Func<TimeSpan, CancellationToken, Task> pause)
{
    /// <summary>A wait takes up to this part of the handler's time: by default 1 s.</summary>
    private const int WaitsPerLimit = 30;

    /// <summary>After waiting in vain for so many types, the run waits no more.</summary>
    private const int MaxTypes = 3;

    /// <summary>The types of command whose owner has not come. Their arguments differ, so waiting again would not help.</summary>
    private readonly HashSet<string> _inVain = [];

    public async Task WaitAsync(string type, Task arrival)
    {
        lock (_inVain)
            if (_inVain.Count >= MaxTypes || _inVain.Contains(type)) return;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(job.CancellationToken);
        await Task.WhenAny(arrival, pause(job.Host.HandlerTimeout / WaitsPerLimit, ended.Token)).ConfigureAwait(true);
        lock (_inVain)
            if (!arrival.IsCompleted) _inVain.Add(type);
        ended.Cancel();
    }
}
