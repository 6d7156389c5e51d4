using Raft.Actors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Broadcasts;

/// <summary>The messages and watches for which a client awaits a node's answer. The hub guards it.</summary>
/// <param name="client">The client's id.</param>
/// <param name="timeout">How long each waits.</param>
internal sealed class ClientAsks(ulong client, TimeSpan timeout)
{
    public const string NoNode =
        "No node has answered for the broadcast. Check that the contacts run, with this release and the same name of the actors.";

    private readonly Queue<Pending> _unsent = new();
    private readonly SortedDictionary<long, Pending> _sent = [];
    private long _bytes;
    private long _count;
    private long _epoch = 1;

    public bool HasUnsent => _unsent.Count > 0;

    public bool IsEmpty => _bytes == 0;

    /// <exception cref="OverloadedException">Too many wait.</exception>
    public Task<BroadcastAnswer> AddAsync(BroadcastAsk ask, TimeSpan now)
    {
        ask.Id = ++_count;
        var pending = new Pending(ask, BroadcastLimits.WeightOf(ask), now);
        if (_bytes + pending.Weight > 4 * BroadcastLimits.MaxBufferBytes)
            throw new OverloadedException("Too many messages and watches of broadcasts wait for a node: await them.");
        _bytes += pending.Weight;
        _unsent.Enqueue(pending);
        return pending.Answer.Task;
    }

    public void AddTo(BroadcastLoad load)
    {
        for (var bytes = 0L; bytes < BroadcastLimits.LoadBytes && _unsent.TryDequeue(out var next); bytes += next.Weight)
        {
            if (next.Ask.Message is { } message) (message.Sender, message.Epoch) = (client, _epoch);
            _sent[next.Ask.Id] = next;
            load.Asks.Add(next.Ask);
        }
    }

    public void OnAnswered(BroadcastAnswer answer)
    {
        if (_sent.Remove(answer.Id, out var pending)) End(pending).SetResult(answer);
    }

    /// <summary>A message is never sent again, since the node may have passed it on.</summary>
    public void OnNodeLost()
    {
        _epoch++;
        foreach (var pending in _sent.Values)
        {
            if (pending.Ask.Message is null) _unsent.Enqueue(pending);
            else End(pending).SetException(Unanswered(pending));
        }

        _sent.Clear();
    }

    public void Expire(TimeSpan now)
    {
        while (_unsent.TryPeek(out var first) && now - first.Since >= timeout)
            End(_unsent.Dequeue()).SetException(new RaftUnavailableException(NoNode));
        foreach (var late in _sent.Values.TakeWhile(one => now - one.Since >= timeout).ToArray())
        {
            _sent.Remove(late.Ask.Id);
            End(late).SetException(Unanswered(late));
        }
    }

    public void Stop(Func<Exception> why)
    {
        foreach (var pending in _unsent) End(pending).SetException(why());
        foreach (var pending in _sent.Values) End(pending).SetException(Unanswered(pending));
        _unsent.Clear();
        _sent.Clear();
    }

    /// <summary>Whether the time of a request has passed. An outgoing filter may throw the same class at once.</summary>
    public static bool IsSilence(RaftUnavailableException e) => e.Message.Contains(NoNode, StringComparison.Ordinal);

    private static RaftClientException Unanswered(Pending pending) => pending.Ask.Message is null
        ? new RaftUnavailableException(NoNode)
        : new OutcomeUnknownException("The node has not answered, so watchers may or may not get the broadcast's message.");

    private TaskCompletionSource<BroadcastAnswer> End(Pending pending)
    {
        _bytes -= pending.Weight;
        return pending.Answer;
    }

    private sealed record Pending(BroadcastAsk Ask, long Weight, TimeSpan Since)
    {
        public TaskCompletionSource<BroadcastAnswer> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
