using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Broadcasts;

/// <summary>
/// One end of a session. It takes each load once and in order, and has one of its own under way at a time, so what a slow process
/// has not taken waits in a buffer with a limit, and not in Akka.Remote.
/// </summary>
/// <param name="heardAt">When the other end counts as last heard.</param>
internal sealed class Exchange(TimeSpan heardAt)
{
    /// <summary>A frame that does not confirm a load after this time has not merely crossed it.</summary>
    private static readonly TimeSpan Overdue = TimeSpan.FromMilliseconds(500);

    private BroadcastLoad? _unconfirmed;
    private TimeSpan _sentAt;
    private long _sent;
    private long _received;
    private bool _mustRepeat;

    public TimeSpan HeardAt { get; private set; } = heardAt;

    /// <summary>Whether a new load may leave.</summary>
    public bool IsFree => _unconfirmed is null;

    /// <summary>Whether a frame must leave even without a load.</summary>
    public bool Owes { get; set; }

    /// <returns>The frame's load; null if it has none, or one that has come before.</returns>
    public BroadcastLoad? Accept(BroadcastFrame frame, TimeSpan now)
    {
        HeardAt = now;
        if (frame.Received >= _sent) _unconfirmed = null;
        _mustRepeat = _unconfirmed is not null && now - _sentAt >= Overdue;
        Owes |= frame.IsPoll || frame.Load is not null;
        if (frame.Load is null || frame.Number != _received + 1) return null;
        _received++;
        return frame.Load;
    }

    /// <summary>Returns the frame that is due; null if none is.</summary>
    /// <param name="load">A new load, if it <see cref="IsFree"/> and there is one.</param>
    /// <param name="now">The time.</param>
    public BroadcastFrame? Next(BroadcastLoad? load, TimeSpan now)
    {
        if (load is not null) (_unconfirmed, _sent) = (load, _sent + 1);
        else if (_mustRepeat) load = _unconfirmed;
        else if (!Owes) return null;
        if (load is not null) _sentAt = now;
        (Owes, _mustRepeat) = (false, false);
        return new BroadcastFrame { Load = load, Number = load is null ? 0 : _sent, Received = _received };
    }
}
