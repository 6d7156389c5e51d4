using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Broadcasts;

/// <summary>A session that this process opens at a node. The hub guards it.</summary>
/// <param name="node">The node's name.</param>
/// <param name="session">Its id.</param>
/// <param name="heardAt">When the node counts as last heard.</param>
internal sealed class Upstream(string node, ulong session, TimeSpan heardAt)
{
    /// <summary>Whether each name that the node has wrong is watched.</summary>
    private Dictionary<string, bool> _changes = new(StringComparer.Ordinal);
    private TimeSpan? _polledAt;
    private long _sentTicket;

    public string Node => node;

    public ulong Session => session;

    public Exchange Exchange { get; } = new(heardAt);

    /// <summary>0 until the node has answered.</summary>
    public ulong Token { get; private set; }

    /// <summary>The newest ticket that the node has confirmed.</summary>
    public long Placed { get; set; }

    public bool IsSilent(TimeSpan now) => now - Exchange.HeardAt >= BroadcastLimits.Silence;

    public void Open(ulong token, IEnumerable<string> watched)
    {
        Token = token;
        foreach (var key in watched) _changes[key] = true;
    }

    /// <summary>The changes of a name alternate, so two cancel out, and those for a silent node don't pile up.</summary>
    public void OnChanged(string key, bool isWatched)
    {
        if (Token != 0 && !_changes.Remove(key)) _changes[key] = isWatched;
    }

    /// <summary>Returns the frame that is due; null if none is.</summary>
    /// <param name="ticket">The newest ticket of the process.</param>
    /// <param name="asks">The questions of a client.</param>
    /// <param name="now">The time.</param>
    public BroadcastFrame? Next(long ticket, ClientAsks asks, TimeSpan now)
    {
        var hasLoad = Token != 0 && Exchange.IsFree && (_changes.Count > 0 || _sentTicket < ticket || asks.HasUnsent);
        var isPoll = _polledAt is not { } last || now - last >= PollPause(now);
        if (isPoll) (_polledAt, Exchange.Owes) = (now, true);
        if (Exchange.Next(hasLoad ? NextLoad(ticket, asks) : null, now) is not { } frame) return null;
        (frame.Session, frame.Token, frame.IsPoll) = (session, Token, isPoll);
        return frame;
    }

    /// <summary>A node that restarts must learn the watches soon, but one that has left stays known for good.</summary>
    private TimeSpan PollPause(TimeSpan now) => now - Exchange.HeardAt is var silence && silence < BroadcastLimits.Linger
        && (Token == 0 || silence > BroadcastLimits.Heartbeat + BroadcastLimits.Tick)
            ? BroadcastLimits.Tick / 2
            : BroadcastLimits.Heartbeat;

    private BroadcastLoad NextLoad(long ticket, ClientAsks asks)
    {
        var (load, bytes) = (new BroadcastLoad(), 0L);
        foreach (var (key, isWatched) in _changes)
        {
            if (bytes >= BroadcastLimits.LoadBytes) break;
            (isWatched ? load.Watched : load.Unwatched).Add(key);
            bytes += BroadcastLimits.WeightOf(key);
            _changes.Remove(key);
        }

        // A dictionary that was large stays slow to enumerate.
        if (_changes.Count == 0 && bytes > 0) _changes = new(StringComparer.Ordinal);
        if (_changes.Count == 0 && _sentTicket < ticket) load.Ticket = _sentTicket = ticket;
        asks.AddTo(load);
        return load;
    }
}
