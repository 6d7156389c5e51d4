using System.Runtime.InteropServices;
using Raft.Actors.Effects;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;

namespace Raft.Actors.GroupStates;

/// <summary>
/// The effects of applied commands that are not known to be delivered, ordered by their time and then by the log. All nodes have
/// the same ones, so a new leader goes on where the last one ended. Each is a row, so they need not fit into memory.
/// </summary>
internal sealed class Outbox : IOutbox
{
    /// <summary>About what an effect takes besides its payload.</summary>
    private const int Overhead = 256;

    /// <summary>One read returns payloads of about this size at most.</summary>
    private const int MaxPageBytes = 4 << 20;

    /// <summary>A new leader looks at so many effects to learn the sizes of the lanes, and the group waits for that.</summary>
    private const int MaxMeasured = 2 * LaneSizes.MaxCount;

    /// <summary>An effect that is not stuck is delivered within this time.</summary>
    private static readonly TimeSpan UsualDelivery = TimeSpan.FromSeconds(1);

    private static readonly RowFormat<Row> EffectRows = new(
        static (row, _, value) => SnapshotRecords.Write(row, SnapshotFormat.RowOf(value.Effect)),
        static row => new Row(SnapshotFormat.EffectIn(row)),
        static value => (Overhead / 2) + value.Effect.Payload.Length);

    private static readonly RowFormat<EffectPosition> PositionRows = new(
        static (row, _, position) => RowFormats.WriteNumbers(row, position.Due.Ticks, position.Number),
        static row => new EffectPosition(new TimeSpan(RowFormats.NumberAt(row, 0)), RowFormats.NumberAt(row, 1)),
        static _ => 2 * sizeof(long));

    private readonly StoredMap<Row> _effects;
    private readonly StoredMap<EffectPosition> _positions;
    private long _added;
    private long _bytes;
    private LaneSizes? _sizes;

    /// <summary>No effect is due later. Unless that is known to be exact, the last one may have been removed.</summary>
    private (TimeSpan Due, bool IsExact) _last;

    /// <summary>The first of the effects that were added since <see cref="Rewind"/> was last called.</summary>
    private EffectPosition _firstAdded = EffectPosition.End;

    /// <param name="tables">The tables of the group; null for some that never get a store.</param>
    public Outbox(StateTables? tables = null)
    {
        tables ??= new StateTables();
        _effects = tables.Add(OwnTables.Effects, EffectRows);
        _positions = tables.Add(OwnTables.Effects + OwnTables.ToIndex, PositionRows);
    }

    /// <summary>All effects, in order. None may be added or removed meanwhile.</summary>
    public IEnumerable<Effect> All => _effects.In(KeyRange.All).Select(static row => row.Value.Effect);

    public int Count { get; private set; }

    /// <summary>The sizes of the lanes; null unless a leader measures them.</summary>
    public LaneSizes? Sizes => _sizes;

    /// <summary>Returns whether an effect is due after a log time.</summary>
    public bool HasDueAfter(TimeSpan time)
    {
        if (Count > 0 && _last.Due > time && !_last.IsExact)
            _last = (DueIn(new KeyRange(After(time), After(_last.Due), IsDescending: true)) ?? time, IsExact: true);
        return Count > 0 && _last.Due > time;
    }

    /// <summary>Returns an effect; null if it was delivered or withdrawn.</summary>
    public Effect? Find(Guid id) => Count > 0 && _positions.Find(KeyOf(id)) is { } position
        ? _effects[KeyOf(position)].Effect with { Number = position.Number }
        : null;

    /// <summary>Returns the log time before which all effects are delivered.</summary>
    /// <param name="now">The log time of the newest applied entry; later commands emit no effects that are due earlier.</param>
    public TimeSpan DeliveredBefore(TimeSpan now) => DueIn(new KeyRange("", After(now))) ?? now;

    /// <summary>
    /// Two recent log times between which all effects are delivered; zeros unless an earlier one is stuck. As with TCP's
    /// selective acknowledgements, receivers then need not remember all that came after it.
    /// </summary>
    /// <param name="now">The log time of the newest applied entry.</param>
    public (TimeSpan After, TimeSpan Before) DeliveredBetween(TimeSpan now)
    {
        var recent = now - UsualDelivery;
        if (DeliveredBefore(now) > recent) return default;
        var before = DueIn(new KeyRange("", After(recent), IsDescending: true))!.Value;
        return (before, DueIn(new KeyRange(After(recent), After(now))) ?? now);
    }

    /// <summary>Keeps the sizes of the lanes up to date, until it is called again.</summary>
    /// <param name="sizes">Empty sizes; null to stop.</param>
    /// <param name="now">The log time. Effects that are due later are timers, and there may be too many to look at.</param>
    public void Measure(LaneSizes? sizes, TimeSpan now)
    {
        _sizes = sizes;
        if (sizes is null) return;
        sizes.Bytes = _bytes;
        foreach (var (_, row) in _effects.In(new KeyRange("", After(now))).Take(MaxMeasured)) sizes.Add(row.Effect);
    }

    public void Add(Effect effect)
    {
        var position = new EffectPosition(effect.Due, _added++);
        _effects.Set(KeyOf(position), new Row(effect));
        _positions.Set(KeyOf(effect.Id), position);
        if (effect.Due >= _last.Due) _last = (effect.Due, IsExact: true);
        if (position < _firstAdded) _firstAdded = position;
        _sizes?.Add(effect);
        Grow(1, effect);
    }

    /// <summary>Removes an effect. An id that the outbox does not have changes nothing: effects can be delivered twice.</summary>
    public void Remove(Guid id)
    {
        var name = KeyOf(id);
        if (Count == 0 || _positions.Find(name) is not { } position) return;
        var key = KeyOf(position);
        var effect = _effects[key].Effect;
        _effects.RemoveAdded(key);
        _positions.RemoveAdded(name);
        _last.IsExact &= position.Due < _last.Due;
        _sizes?.Remove(effect);
        Grow(-1, effect);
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
            (_sizes, _bytes, Count, _last) = (null, 0, 0, default);
        }

        foreach (var effect in effects) Add(effect);
    }

    /// <inheritdoc cref="StoredMap{TValue}.Capture"/>
    public IStateCapture Capture() => _effects.Capture();

    public void Summarize(Totals totals) =>
        (totals["effects"], totals["effect bytes"], totals["added"], totals["last due"]) =
            (Count, _bytes, _added, _last.Due.Ticks);

    public void Resume(Totals totals) => (Count, _bytes, _added, _last) =
        ((int)totals["effects"], totals["effect bytes"], totals["added"], (new TimeSpan(totals["last due"]), IsExact: false));

    /// <summary>
    /// Returns where the one reader goes on that has read up to a position. A command that is applied late can add an effect
    /// before a timer that it has had already.
    /// </summary>
    public EffectPosition Rewind(EffectPosition next)
    {
        (next, _firstAdded) = (_firstAdded < next ? _firstAdded : next, EffectPosition.End);
        return next;
    }

    /// <summary>Returns the first effects that are due.</summary>
    /// <param name="from">Where to begin.</param>
    /// <param name="time">The log time.</param>
    /// <param name="except">Effects to leave out.</param>
    /// <param name="max">The number of effects to return at most.</param>
    public EffectPage Read(EffectPosition from, TimeSpan time, IReadOnlySet<Guid> except, int max)
    {
        var (due, bytes) = (new List<Effect>(), 0L);
        foreach (var (key, row) in _effects.In(new KeyRange(KeyOf(from))))
        {
            if (row.Effect.Due > time) return new EffectPage(from, due) { NextIn = row.Effect.Due - time };
            if (due.Count == max || bytes >= MaxPageBytes) return new EffectPage(from, due) { HasMore = true };
            if (except.Contains(row.Effect.Id)) continue;
            due.Add(row.Effect with { Number = RowKey.LastNumberIn(key) });
            bytes += row.Effect.Payload.Length;
        }

        return new EffectPage(from, due);
    }

    private static string KeyOf(Guid id) => new(MemoryMarshal.Cast<Guid, char>(new ReadOnlySpan<Guid>(in id)));

    private static string KeyOf(EffectPosition position) => RowKey.Of(position.Due.Ticks, position.Number);

    /// <summary>Returns the first key above those of the effects that are due at a log time.</summary>
    private static string After(TimeSpan time) => RowKey.Of(time.Ticks + 1);

    private TimeSpan? DueIn(KeyRange range) =>
        Count > 0 && _effects.KeysIn(range).FirstOrDefault() is { } key ? new TimeSpan(RowKey.NumberIn(key)) : null;

    private void Grow(int sign, Effect effect)
    {
        (Count, _bytes) = (Count + sign, _bytes + (sign * (Overhead + effect.Payload.Length)));
        _sizes?.Bytes = _bytes;
    }

    private readonly record struct Row(Effect Effect);
}
