using Raft.Actors.Protocol;

namespace Raft.Actors.Replication;

/// <summary>
/// The transfer of a snapshot to one follower. The answer to the first part tells what the follower already has. Then a few parts
/// are under way at a time. The follower answers each one when it is on disk. Pure.
/// </summary>
/// <param name="index">Last index that the snapshot replaces.</param>
/// <param name="length">The snapshot's size in bytes.</param>
/// <param name="window">Maximum number of bytes under way.</param>
/// <param name="began">When the transfer began; null if nothing measures.</param>
internal sealed class SnapshotTransfer(LogIndex index, long length, long window, TimeSpan? began = null)
{
    /// <summary>
    /// Rounds of heartbeats that the follower may answer before it answers a part. Its disk may be slower than the network, so
    /// fewer would send parts twice.
    /// </summary>
    public const int TimeoutRounds = 10;

    /// <summary>The parts under way, and the first byte after each.</summary>
    private readonly Queue<(long Part, long End)> _sent = new();

    /// <summary>
    /// Whether the leader does not know what the follower has. Then one part is under way at a time, and it is sent again with
    /// each round.
    /// </summary>
    private bool _isProbing = true;
    private bool _isProbeSent;
    private long _parts;
    private long _round;
    private (long Offset, TimeSpan At)? _moved;

    /// <summary>Last index that the snapshot replaces.</summary>
    public LogIndex Index { get; } = index;

    /// <summary>The snapshot's size in bytes.</summary>
    public long Length { get; } = length;

    /// <summary>When the transfer began; null if nothing measures.</summary>
    public TimeSpan? Began { get; } = began;

    /// <summary>The first byte that the follower lacks; the snapshot's length while the follower installs it.</summary>
    public long Offset { get; private set; }

    /// <summary>The first byte to send next; the snapshot's length for an empty part, which only asks for an answer.</summary>
    public long Next { get; private set; }

    /// <summary>Whether the leader is reading the next parts from its journal.</summary>
    public bool IsReading { get; set; }

    /// <summary>Whether the next part may be sent.</summary>
    public bool HasRoom => !IsReading && (_isProbing ? !_isProbeSent : Next < Length && Next - Offset < window);

    /// <summary>Returns for how long the follower has taken no part, as far as the calls show; zero once it has all.</summary>
    public TimeSpan StandsStillFor(TimeSpan now)
    {
        if (_moved?.Offset != Offset || Offset == Length) _moved = (Offset, now);
        return now - _moved!.Value.At;
    }

    /// <summary>The next bytes were sent in this heartbeat round.</summary>
    /// <returns>The part's number.</returns>
    public long OnSent(int bytes, long round)
    {
        Next += bytes;
        (_isProbeSent, _round) = (_isProbing, round);
        _sent.Enqueue((++_parts, Next));
        return _parts;
    }

    /// <summary>
    /// The follower reported the first byte that it lacks. If that is not the one after the answered part, a part before was
    /// lost, or the follower had more, and the transfer continues there. Late and duplicate answers have no effect.
    /// </summary>
    /// <returns>False if the answer does not count or is invalid.</returns>
    public bool OnReceived(LogIndex index, long part, long offset)
    {
        if (index != Index || part > _parts || offset < 0 || offset > Length) return false;
        while (_sent.TryPeek(out var older) && older.Part < part) _sent.Dequeue();
        var isUnderWay = _sent.TryPeek(out var answered) && answered.Part == part;
        if (isUnderWay) _sent.Dequeue();
        else if (!_isProbing) return false;

        if (offset == Length) Probe(offset, isSent: true);
        else if (_isProbing) (_isProbing, Offset, Next) = (false, offset, offset);
        else if (offset == answered.End) Offset = offset;
        else Probe(offset, isSent: false);
        return true;
    }

    /// <summary>
    /// The follower answered a message of this round. If it has not answered an older probe, or parts that are much older, they
    /// or the answers were lost.
    /// </summary>
    public void OnRound(long round)
    {
        if (_isProbing ? round > _round : _sent.Count > 0 && round > _round + TimeoutRounds) Probe(Offset, isSent: false);
    }

    private void Probe(long offset, bool isSent)
    {
        _sent.Clear();
        (_isProbing, _isProbeSent, Offset, Next) = (true, isSent, offset, offset);
    }
}
