namespace Raft.Actors.Effects;

/// <summary>The lane of an effect. The effects of a lane reach their receiver in the order of the outbox.</summary>
/// <param name="Name">Identifies the lane.</param>
/// <param name="IsBarrier">Whether the next effect waits until this one is delivered, instead of following at once.</param>
internal readonly record struct EffectLane(string Name, bool IsBarrier = false);

/// <summary>
/// Keeps the undelivered effects of each lane in order. Several are under way at once, so that they share commits, and each
/// names its predecessor (<see cref="Effect.After"/>). After a failure only the first one is tried again, and each success
/// lets one more follow, as in TCP's slow start. Pure.
/// </summary>
/// <param name="maxWindow">The number of effects of one lane that can be under way.</param>
/// <param name="maxFollowers">
/// The number of effects that can be under way behind another of their lanes. Those lanes share it equally. A slow receiver keeps
/// each place for long, so without this limit a few of them would take all places.
/// </param>
internal sealed class EffectLanes(int maxWindow, int maxFollowers = int.MaxValue)
{
    private readonly Dictionary<string, Lane> _lanes = new(StringComparer.Ordinal);
    private readonly Dictionary<Guid, LinkedListNode<Entry>> _entries = [];

    /// <summary>The lanes that may have an effect to send. They take turns.</summary>
    private readonly Queue<Lane> _ready = new();

    /// <summary>The effects that are under way behind another of their lanes, and the lanes that have such effects.</summary>
    private (int Effects, int Lanes) _followers;

    private enum Stage
    {
        Waiting,
        UnderWay,

        /// <summary>It is the first of its lane, and <see cref="EffectRetries"/> says when it is tried again.</summary>
        Failed,
    }

    /// <summary>The number of effects in all lanes.</summary>
    public int Count => _entries.Count;

    /// <summary>The size of their payloads.</summary>
    public long Bytes { get; private set; }

    public int CountOf(string lane) => _lanes.GetValueOrDefault(lane)?.Entries.Count ?? 0;

    /// <summary>Returns the lane of an effect; null if it is in none.</summary>
    public string? NameOf(Guid id) => _entries.GetValueOrDefault(id)?.Value.Lane.Name;

    /// <summary>Adds an effect that is newer than all others of its lane. <see cref="Next"/> returns it in its turn.</summary>
    public void Add(Effect effect, EffectLane of)
    {
        if (!_lanes.TryGetValue(of.Name, out var lane)) _lanes[of.Name] = lane = new Lane(of.Name) { Window = maxWindow };
        _entries[effect.Id] = lane.Entries.AddLast(new Entry(lane, effect, of.IsBarrier));
        Bytes += effect.Payload.Length;
        MarkReady(lane);
    }

    /// <summary>Returns an effect whose delivery shall begin now; null if there is none.</summary>
    public Effect? Next()
    {
        while (_ready.TryDequeue(out var lane))
        {
            lane.IsReady = false;
            if (!HasShare(lane) || NextOf(lane) is not { Value: var entry } node) continue;
            Set(entry, Stage.UnderWay);
            MarkReady(lane);
            return node.Previous?.Value.Effect is { } previous
                ? entry.Effect with { After = (previous.Id, previous.Due) }
                : entry.Effect;
        }

        return null;
    }

    /// <summary>A delivery has failed.</summary>
    /// <returns>Whether the effect waits for earlier ones. Then the failure may be theirs, and does not count.</returns>
    public bool TakeBack(Guid id)
    {
        if (!_entries.TryGetValue(id, out var node)) return false;
        var entry = node.Value;
        Set(entry, node.Previous is null ? Stage.Failed : Stage.Waiting);
        (entry.Effect, entry.Lane.Window) = (entry.Effect with { IsRepeated = true }, 1);
        return entry.Stage == Stage.Waiting;
    }

    /// <summary>An effect was delivered or dropped.</summary>
    public void Remove(Guid id)
    {
        if (!_entries.Remove(id, out var node)) return;
        var lane = node.Value.Lane;
        Set(node.Value, Stage.Waiting);
        Bytes -= node.Value.Effect.Payload.Length;
        lane.Entries.Remove(node);
        lane.Window = Math.Min(lane.Window + 1, maxWindow);
        if (lane.Entries.Count == 0) _lanes.Remove(lane.Name);
        else MarkReady(lane);
    }

    /// <summary>Removes all effects of a lane and returns them; null if one is under way.</summary>
    public Effect[]? TryDrop(string lane)
    {
        if (_lanes[lane].Entries.Any(entry => entry.Stage == Stage.UnderWay)) return null;
        Effect[] dropped = [.. _lanes[lane].Entries.Select(entry => entry.Effect)];
        foreach (var effect in dropped) Remove(effect.Id);
        return dropped;
    }

    public void Clear()
    {
        (Bytes, _followers) = (0, default);
        _lanes.Clear();
        _entries.Clear();
        _ready.Clear();
    }

    private static LinkedListNode<Entry>? NextOf(Lane lane)
    {
        var node = lane.Entries.First;
        for (var place = 0; node is not null && place < lane.Window; place++, node = node.Next)
        {
            if (node.Value.Stage == Stage.Waiting) return node;
            if (node.Value.Stage == Stage.Failed || node.Value.IsBarrier) return null;
        }

        return null;
    }

    /// <summary>A lane without a share has an effect under way, whose end gives it another turn.</summary>
    private bool HasShare(Lane lane) => lane.UnderWay == 0 || (_followers.Effects < maxFollowers
        && lane.UnderWay <= maxFollowers / (_followers.Lanes + (lane.UnderWay == 1 ? 1 : 0)));

    private void Set(Entry entry, Stage stage)
    {
        var (lane, before) = (entry.Lane, Math.Max(0, entry.Lane.UnderWay - 1));
        lane.UnderWay += (stage == Stage.UnderWay ? 1 : 0) - (entry.Stage == Stage.UnderWay ? 1 : 0);
        entry.Stage = stage;
        var after = Math.Max(0, lane.UnderWay - 1);
        _followers = (_followers.Effects + after - before, _followers.Lanes + Math.Sign(after) - Math.Sign(before));
    }

    private void MarkReady(Lane lane)
    {
        if (!lane.IsReady) _ready.Enqueue(lane);
        lane.IsReady = true;
    }

    private sealed class Lane(string name)
    {
        public string Name => name;

        public LinkedList<Entry> Entries { get; } = new();

        public int Window { get; set; }

        public int UnderWay { get; set; }

        public bool IsReady { get; set; }
    }

    private sealed class Entry(Lane lane, Effect effect, bool isBarrier)
    {
        public Lane Lane => lane;

        public Effect Effect { get; set; } = effect;

        public bool IsBarrier => isBarrier;

        public Stage Stage { get; set; }
    }
}
