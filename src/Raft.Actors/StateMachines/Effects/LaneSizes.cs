using Raft.Actors.Protocol;

namespace Raft.Actors.Effects;

/// <summary>How much an outbox has in each lane, so that a leader can slow down the senders. Any thread may read it.</summary>
/// <param name="laneOf">Returns the lane of an effect; null if it has none.</param>
internal sealed class LaneSizes(Func<Effect, EffectLane?> laneOf)
{
    /// <summary>The number of effects in a lane at which its sender is refused.</summary>
    public const int MaxCount = 50_000;

    public const int MaxBytes = 64 << 20;

    /// <summary>Of more lanes than this the smaller half is forgotten. Those count anew, so their sizes are too low.</summary>
    private const int MaxLanes = 8192;

    private readonly LargestUse<string> _longest = new(LimitNames.LaneMessages, MaxCount);
    private readonly LargestUse<string> _largest = new(LimitNames.LaneBytes, MaxBytes);
    private readonly Lock _lock = new();
    private readonly Dictionary<string, (int Count, long Bytes)> _sizes = new(StringComparer.Ordinal);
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
        if (laneOf(effect) is { } lane) Change(lane.Name, 1, effect.Payload.Length);
    }

    public void Remove(Effect effect)
    {
        if (laneOf(effect) is { } lane) Change(lane.Name, -1, -effect.Payload.Length);
    }

    private void Change(string lane, int count, int bytes)
    {
        lock (_lock)
        {
            var size = _sizes.GetValueOrDefault(lane);
            Set(lane, size.Count + count <= 0 ? default : (size.Count + count, Math.Max(0, size.Bytes + bytes)));
            if (_sizes.Count <= MaxLanes) return;
            var smallest = _sizes.OrderBy(one => ((double)one.Value.Count / MaxCount) + ((double)one.Value.Bytes / MaxBytes));
            foreach (var (small, _) in smallest.Take(MaxLanes / 2).ToArray()) Set(small, default);
        }
    }

    private void Set(string lane, (int Count, long Bytes) size)
    {
        var former = _sizes.GetValueOrDefault(lane);
        _longest.OnChanged(lane, former.Count, size.Count);
        _largest.OnChanged(lane, former.Bytes, size.Bytes);
        if (size.Count == 0) _sizes.Remove(lane);
        else _sizes[lane] = size;
    }
}
