using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Broadcasts;

/// <summary>A session that another process has opened at this node, with what waits for it. The hub guards it.</summary>
/// <param name="first">The frame that has opened it.</param>
/// <param name="token">Tells it from another session that a late copy of that frame opens.</param>
/// <param name="send">Sends a frame to the process.</param>
/// <param name="now">The time.</param>
internal sealed class Downstream(BroadcastFrame first, ulong token, Action<BroadcastFrame> send, TimeSpan now)
{
    /// <summary>A client has far fewer questions under way, unless it takes no answers.</summary>
    private const int MaxAnswers = 100_000;

    private readonly Queue<BroadcastMessage> _messages = new();
    private readonly Queue<BroadcastAnswer> _answers = new();
    private readonly Dictionary<string, long> _losses = new(StringComparer.Ordinal);

    /// <summary>The process's tickets, each with the one of this node that must be in place first.</summary>
    private readonly Queue<(long Theirs, long Own)> _tickets = new();
    private long _placed;

    public ulong Session { get; } = first.Session;

    public bool IsClient { get; } = first.IsClient;

    public ulong Token => token;

    public Action<BroadcastFrame> Send => send;

    public Exchange Exchange { get; } = new(now);

    public HashSet<string> Keys { get; } = new(StringComparer.Ordinal);

    public long Bytes { get; private set; }

    public int Count => _messages.Count;

    public bool IsStuck => _answers.Count > MaxAnswers;

    /// <returns>False if the message is dropped. One always has room.</returns>
    public bool Add(BroadcastMessage message, long maxBytes)
    {
        var weight = BroadcastLimits.WeightOf(message);
        if (Bytes > 0 && Bytes + weight > maxBytes)
        {
            OnMissed(message.Key, 1);
            return false;
        }

        _messages.Enqueue(message);
        Bytes += weight;
        return true;
    }

    public void OnMissed(string key, long count) => _losses[key] = _losses.GetValueOrDefault(key) + count;

    /// <returns>False if the process did not watch it.</returns>
    public bool Unwatch(string key)
    {
        _losses.Remove(key);
        return Keys.Remove(key);
    }

    public void Answer(BroadcastAnswer answer) => _answers.Enqueue(answer);

    public void OnTicket(long theirs, long own) => _tickets.Enqueue((theirs, own));

    /// <summary>Returns the frame that is due; null if none is.</summary>
    /// <param name="placed">The newest ticket of this node that is in place.</param>
    /// <param name="time">The time.</param>
    public BroadcastFrame? Next(long placed, TimeSpan time)
    {
        while (_tickets.TryPeek(out var ticket) && ticket.Own <= placed)
            (_placed, Exchange.Owes) = (_tickets.Dequeue().Theirs, true);
        var hasLoad = Exchange.IsFree && _messages.Count + _answers.Count + _losses.Count > 0;
        if (Exchange.Next(hasLoad ? NextLoad() : null, time) is not { } frame) return null;
        (frame.Session, frame.Token, frame.Placed) = (Session, token, _placed);
        return frame;
    }

    private BroadcastLoad NextLoad()
    {
        var (load, bytes) = (new BroadcastLoad(), 0L);
        while (bytes < BroadcastLimits.LoadBytes && _answers.TryDequeue(out var answer))
        {
            load.Answers.Add(answer);
            bytes += answer.CalculateSize();
        }

        foreach (var (key, count) in _losses)
        {
            // Messages must get room too.
            if (bytes >= BroadcastLimits.LoadBytes / 2) break;
            load.Losses.Add(new BroadcastLoss { Key = key, Count = count });
            bytes += BroadcastLimits.WeightOf(key);
            _losses.Remove(key);
        }

        for (BroadcastMessage? last = null; bytes < BroadcastLimits.LoadBytes && _messages.TryDequeue(out var next); last = next)
        {
            var sent = next.Shape == last?.Shape ? next.Clone() : next;
            if (sent != (object)next) sent.ClearShape();
            load.Messages.Add(sent);
            (bytes, Bytes) = (bytes + sent.CalculateSize(), Bytes - BroadcastLimits.WeightOf(next));
        }

        return load;
    }
}
