using System.Collections.Concurrent;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Calls;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>
/// Lets the next object for an actor's commands wait until the former one has released what it holds, such as a file.
/// Thread-safe.
/// </summary>
/// <param name="host">What the process provides.</param>
/// <param name="turns">The state machine's turns.</param>
internal sealed class Deactivations(ActorHost host, IStateMachineTurns turns)
{
    /// <summary>An object gets only this part of a handler's limit: it may hang, or call an actor that waits for it.</summary>
    private const int PartOfLimit = 10;

    private readonly ConcurrentDictionary<string, Task> _open = new(StringComparer.Ordinal);

    /// <summary>An object is no longer used. Its time begins now, so the waits of a transaction for many don't add up.</summary>
    /// <returns>What to call when it has ended.</returns>
    public Action Begin(string key)
    {
        var ended = new TaskCompletionSource();
        _open[key] = ended.Task;
        turns.Post(() => turns.Schedule(host.HandlerTimeout / PartOfLimit, () => host.Runner.Resume(End)));
        return End;

        void End()
        {
            _open.TryRemove(KeyValuePair.Create(key, ended.Task));
            ended.TrySetResult();
        }
    }

    /// <summary>On the handler's thread.</summary>
    public Task WaitAsync(HandlerJob job) =>
        _open.TryGetValue(job.Key, out var ended) ? job.PauseUntilAsync(ended) : Task.CompletedTask;
}
