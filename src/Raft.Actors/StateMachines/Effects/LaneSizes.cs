using Raft.Actors.Protocol;

namespace Raft.Actors.Effects;

/// <summary>How much an outbox has in each lane, so that a leader can slow down the senders. Any thread may read it.</summary>
/// <param name="laneOf">Returns the lane of an effect; null if it has none.</param>
internal sealed class LaneSizes(Func<Effect, EffectLane?> laneOf)
{
    /// <summary>The number of effects in a lane at which its sender is refused.</summary>
    public const int MaxCount = 50_000;

    public const int MaxBytes = 64 << 20;

    private readonly LargestUse<string> _longest = new(LimitNames.LaneMessages, MaxCount);
    private readonly LargestUse<string> _largest = new(LimitNames.LaneBytes, MaxBytes);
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

    public IEnumerable<LimitUse> ReadLimits(long maxBytes) =>
        [new(LimitNames.OutboxBytes, Bytes, maxBytes), _longest.Read(), _largest.Read()];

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
            _longest.OnChanged(lane, size.Count, size.Count + count);
            _largest.OnChanged(lane, size.Bytes, size.Bytes + bytes);
            if (size.Count + count == 0) _sizes.Remove(lane);
            else _sizes[lane] = (size.Count + count, size.Bytes + bytes);
        }
    }
}
