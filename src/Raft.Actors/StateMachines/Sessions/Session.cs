using Raft.Actors.Protocol;

namespace Raft.Actors.Sessions;

/// <summary>The replies of one session that its client may still request.</summary>
internal sealed class Session
{
    private readonly Dictionary<long, StoredReply> _replies = [];

    public Session()
    {
    }

    /// <param name="state">The session in a snapshot.</param>
    public Session(SessionState state)
    {
        Acknowledged = state.Acknowledged;
        foreach (var (sequence, reply) in state.Replies) Keep(sequence, reply);
    }

    /// <summary>Replies up to this sequence are dropped.</summary>
    public long Acknowledged { get; private set; }

    public int Replies => _replies.Count;

    /// <summary>Size of all stored results in bytes.</summary>
    public long Bytes { get; private set; }

    public SessionState State(SessionId id, TimeSpan usedAt) =>
        new(id, usedAt, Acknowledged, [.. _replies.OrderBy(reply => reply.Key)]);

    public ClientReply? ReplyTo(long sequence) => _replies.TryGetValue(sequence, out var stored) ? stored.Reply : null;

    public void Keep(long sequence, StoredReply reply)
    {
        _replies.Add(sequence, reply);
        Bytes += reply.Bytes;
    }

    /// <summary>Drops the replies up to this sequence. A late, older acknowledgement has no effect.</summary>
    public void Acknowledge(long sequence)
    {
        if (sequence <= Acknowledged) return;
        if (sequence - Acknowledged > _replies.Count)
        {
            foreach (var old in _replies.Keys.Where(kept => kept <= sequence).ToArray()) Remove(old);
        }
        else
        {
            for (var old = Acknowledged + 1; old <= sequence; old++) Remove(old);
        }

        Acknowledged = sequence;
    }

    /// <summary>
    /// Drops the oldest results until so many bytes are freed or none is left. That the commands were applied is still known.
    /// </summary>
    /// <param name="bytes">The number of bytes to free.</param>
    public void DropResults(long bytes)
    {
        var left = Math.Max(0, Bytes - bytes);
        foreach (var sequence in _replies.Keys.Order().ToArray())
        {
            if (Bytes <= left) return;
            var stored = _replies[sequence];
            if (stored.IsDropped) continue;
            Bytes -= stored.Bytes;
            _replies[sequence] = stored.Dropped();
        }
    }

    private void Remove(long sequence)
    {
        if (_replies.Remove(sequence, out var reply)) Bytes -= reply.Bytes;
    }
}
