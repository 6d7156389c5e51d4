namespace Raft.Actors.Effects;

/// <summary>
/// The effects of applied commands that are not known to be delivered, ordered by their time and then by the log. All nodes have
/// the same ones, so a new leader goes on where the last one ended.
/// </summary>
internal sealed class Outbox
{
    /// <summary>About what the objects of an effect take in memory.</summary>
    private const int Overhead = 256;

    /// <summary>An effect that is not stuck is delivered within this time.</summary>
    private static readonly TimeSpan UsualDelivery = TimeSpan.FromSeconds(1);

    private readonly SortedSet<Position> _effects = [];
    private readonly Dictionary<Guid, Position> _positions = [];
    private long _added;
    private long _bytes;
    private LaneSizes? _sizes;

    /// <summary>All effects, in order.</summary>
    public IEnumerable<Effect> All => _effects.Select(position => position.Effect);

    public int Count => _effects.Count;

    /// <summary>The sizes of the lanes; null unless a leader measures them.</summary>
    public LaneSizes? Sizes => _sizes;

    /// <summary>The log time at which the last effect is due; null if there is none.</summary>
    public TimeSpan? LastDue => _effects.Count > 0 ? _effects.Max.Effect.Due : null;

    /// <summary>Returns an effect; null if it was delivered or withdrawn.</summary>
    public Effect? Find(Guid id) => _positions.TryGetValue(id, out var position) ? position.Effect : null;

    /// <summary>Returns the log time before which all effects are delivered.</summary>
    /// <param name="now">The log time of the newest applied entry; later commands emit no effects that are due earlier.</param>
    public TimeSpan DeliveredBefore(TimeSpan now) =>
        _effects.Count > 0 && _effects.Min.Effect.Due is var first && first < now ? first : now;

    /// <summary>
    /// Two recent log times between which all effects are delivered; zeros unless an earlier one is stuck. As with TCP's
    /// selective acknowledgements, receivers then need not remember all that came after it.
    /// </summary>
    /// <param name="now">The log time of the newest applied entry.</param>
    public (TimeSpan After, TimeSpan Before) DeliveredBetween(TimeSpan now)
    {
        var recent = now - UsualDelivery;
        if (DeliveredBefore(now) > recent) return default;
        var next = _effects.GetViewBetween(Position.After(recent), Position.After(now)).Min.Effect?.Due;
        return (_effects.GetViewBetween(_effects.Min, Position.After(recent)).Max.Effect.Due, next ?? now);
    }

    /// <summary>Keeps the sizes of the lanes up to date, until it is called again.</summary>
    /// <param name="sizes">Empty sizes; null to stop.</param>
    /// <param name="now">The log time. Effects that are due later are timers, and there may be too many to look at.</param>
    public void Measure(LaneSizes? sizes, TimeSpan now)
    {
        _sizes = sizes;
        if (sizes is null) return;
        sizes.Bytes = _bytes;
        foreach (var effect in All.TakeWhile(effect => effect.Due <= now)) sizes.Add(effect);
    }

    public void Add(Effect effect)
    {
        var position = new Position(effect, _added++);
        _effects.Add(position);
        _positions.Add(effect.Id, position);
        _sizes?.Add(effect);
        Grow(Overhead + effect.Payload.Length);
    }

    /// <summary>Removes an effect. An id that the outbox does not have changes nothing: effects can be delivered twice.</summary>
    public void Remove(Guid id)
    {
        if (!_positions.Remove(id, out var position)) return;
        _effects.Remove(position);
        _sizes?.Remove(position.Effect);
        Grow(-Overhead - position.Effect.Payload.Length);
    }

    /// <summary>Replaces the effects by those of a snapshot.</summary>
    /// <param name="effects">The next ones of the snapshot.</param>
    /// <param name="isFirst">Whether they are the first ones.</param>
    public void Restore(IReadOnlyList<Effect> effects, bool isFirst)
    {
        if (isFirst)
        {
            _effects.Clear();
            _positions.Clear();
            (_sizes, _bytes) = (null, 0);
        }

        foreach (var effect in effects) Add(effect);
    }

    /// <summary>Returns the first effects that are due.</summary>
    /// <param name="time">The log time.</param>
    /// <param name="except">Effects to leave out.</param>
    /// <param name="max">The number of effects to return at most.</param>
    /// <param name="nextIn">When the next effect becomes due; null if no other waits.</param>
    public IReadOnlyList<Effect> Due(TimeSpan time, IReadOnlySet<Guid> except, int max, out TimeSpan? nextIn)
    {
        var due = new List<Effect>();
        nextIn = null;
        foreach (var (effect, _) in _effects)
        {
            if (effect.Due > time)
            {
                nextIn = effect.Due - time;
                break;
            }

            if (due.Count == max) break;
            if (!except.Contains(effect.Id)) due.Add(effect);
        }

        return due;
    }

    private void Grow(int bytes)
    {
        _bytes += bytes;
        _sizes?.Bytes = _bytes;
    }

    private readonly record struct Position(Effect Effect, long Number) : IComparable<Position>
    {
        public static Position After(TimeSpan due) => new(new Effect(Guid.Empty, due, Payload: default), long.MaxValue);

        public int CompareTo(Position other) =>
            Effect.Due.CompareTo(other.Effect.Due) is var order and not 0 ? order : Number.CompareTo(other.Number);
    }
}
