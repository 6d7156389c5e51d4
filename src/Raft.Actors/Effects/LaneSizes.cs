namespace Raft.Actors.Effects;

/// <summary>How much an outbox has in each lane, so that a leader can slow down the senders. Any thread may read it.</summary>
/// <param name="laneOf">Returns the lane of an effect; null if it has none.</param>
internal sealed class LaneSizes(Func<Effect, EffectLane?> laneOf)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, (int Count, long Bytes)> _sizes = new(StringComparer.Ordinal);
    private readonly Dictionary<Guid, string> _lanes = [];
    private long _bytes;

    /// <summary>The size of all effects, with a lane or without.</summary>
    public long Bytes
    {
        get => Volatile.Read(ref _bytes);
        set => Volatile.Write(ref _bytes, value);
    }

    public (int Count, long Bytes) Of(string lane)
    {
        lock (_lock) return _sizes.GetValueOrDefault(lane);
    }

    public void Add(Effect effect)
    {
        if (laneOf(effect) is { } lane) Change(_lanes[effect.Id] = lane.Name, 1, effect.Payload.Length);
    }

    public void Remove(Effect effect)
    {
        if (_lanes.Remove(effect.Id, out var lane)) Change(lane, -1, -effect.Payload.Length);
    }

    private void Change(string lane, int count, int bytes)
    {
        lock (_lock)
        {
            var size = _sizes.GetValueOrDefault(lane);
            if (size.Count + count == 0) _sizes.Remove(lane);
            else _sizes[lane] = (size.Count + count, size.Bytes + bytes);
        }
    }
}
