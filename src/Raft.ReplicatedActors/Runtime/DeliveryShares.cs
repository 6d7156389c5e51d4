using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>
/// Keeps the messages to a stuck actor from taking all places of a group's deliveries. An actor that keeps answering may have
/// them all, so that its messages share commits. Thread-safe.
/// </summary>
/// <param name="share">The number of deliveries that go on waiting for an actor that is stuck.</param>
/// <param name="pause">Waits.</param>
internal sealed class DeliveryShares(int share, Func<TimeSpan, Task> pause)
{
    /// <summary>The part of the places that is one share.</summary>
    public const int PerGroup = 16;

    /// <summary>How long an actor may answer none of its messages.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<(int Group, string Actor), Receiver> _receivers = [];

    /// <summary>Sends a message of a group to an actor.</summary>
    /// <exception cref="TimeoutException">The actor is stuck and has its share. The message stays in the outbox.</exception>
    public async Task<Outcome> SendAsync(
        int group, string actor, Func<CancellationToken, Task<Outcome>> send, CancellationToken cancellationToken)
    {
        var (givenUp, isAnswered) = (new TaskCompletionSource(), false);
        var receiver = Enter((group, actor), givenUp);
        try
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var sent = send(stop.Token);
            await Task.WhenAny(sent, givenUp.Task).ConfigureAwait(false);
            isAnswered = sent.IsCompletedSuccessfully;
            if (sent.IsCompleted) return await sent.ConfigureAwait(false);
#pragma warning disable CA1849 // CancelAsync continues in the thread pool, which a simulation must stay out of.
            stop.Cancel();
#pragma warning restore CA1849
            throw Stuck(actor);
        }
        finally
        {
            lock (_lock)
            {
                if (isAnswered) (receiver.Answers, receiver.IsStuck) = (receiver.Answers + 1, false);
                receiver.Waiting.Remove(givenUp);
                if (receiver.Waiting.Count == 0) _receivers.Remove((group, actor));
            }
        }
    }

    private static TimeoutException Stuck(string actor) => new($"{actor} has not answered earlier messages yet.");

    private Receiver Enter((int Group, string Actor) key, TaskCompletionSource givenUp)
    {
        Receiver? receiver;
        lock (_lock)
        {
            if (!_receivers.TryGetValue(key, out receiver)) _receivers[key] = receiver = new Receiver();
            if (receiver.IsStuck && receiver.Waiting.Count >= share) throw Stuck(key.Actor);
            receiver.Waiting.AddLast(givenUp);
            if (receiver.IsWatched || receiver.Waiting.Count <= share) return receiver;
            receiver.IsWatched = true;
        }

        _ = WatchAsync(receiver);
        return receiver;
    }

    private async Task WatchAsync(Receiver receiver)
    {
        TaskCompletionSource[]? beyond = null;
        while (beyond is null)
        {
            long answers;
            lock (_lock) answers = receiver.Answers;
            await pause(AnswerTimeout).ConfigureAwait(false);
            lock (_lock)
            {
                receiver.IsStuck = receiver.Answers == answers;
                receiver.IsWatched = !receiver.IsStuck && receiver.Waiting.Count > share;
                if (!receiver.IsWatched) beyond = [.. receiver.Waiting.Skip(share)];
            }
        }

        foreach (var delivery in beyond) delivery.TrySetResult();
    }

    private sealed class Receiver
    {
        public LinkedList<TaskCompletionSource> Waiting { get; } = new();

        public long Answers { get; set; }

        public bool IsWatched { get; set; }

        public bool IsStuck { get; set; }
    }
}
