using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.InteropServices;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;

namespace Raft.ReplicatedActors.Storage;

/// <summary>The shapes in which a group has stored data, as a part of its replicated state; and which ones are in use.</summary>
/// <param name="program">Learns each shape.</param>
internal sealed class GroupShapes(ProgramShapes program)
{
    /// <summary>Beyond these, the oldest shapes that no state, reminder or event has are forgotten.</summary>
    public const int MaxShapes = 4096;
    private const int MaxBytes = 4 << 20;

    private readonly Dictionary<ulong, long> _uses = [];

    /// <summary>For each kind, the number of its states and reminders that were written without a shape.</summary>
    private readonly Dictionary<string, long> _unshaped = new(StringComparer.Ordinal);
    private volatile ShapeHistory _history = ShapeHistory.Empty;
    private volatile ImmutableHashSet<ulong> _used = [];
    private volatile Replaced? _replaced;
    private long _bytes;

    /// <summary>The shapes at this moment. Thread-safe.</summary>
    public ShapeHistory History => _history;

    /// <summary>Learns that a shape has been recorded, or has come into use.</summary>
    public Action OnChanged { get; set; } = () => { };

    /// <summary>The shapes that states, reminders or events have, the oldest first.</summary>
    public IEnumerable<NamedShape> InUse => _history.All.Where(IsInUse);

    /// <summary>The number of shapes that can't be forgotten. Any thread may read it.</summary>
    public int UsedCount => _uses.Count;

    /// <summary>All shapes, for a snapshot or a handoff.</summary>
    public IEnumerable<StoredShape> Stored => _history.All.Select(shape => shape.Stored);

    /// <summary>Whether the service has no other group. Any thread may call it.</summary>
    public Func<bool> IsOnlyGroup { get; set; } = () => true;

    /// <summary>The kinds that must not begin new actors, with the reasons. Thread-safe.</summary>
    public IReadOnlyDictionary<ActorKind, HeldKind> HeldKinds
    {
        get
        {
            var (history, isOnly) = (_history, IsOnlyGroup());
            return _replaced is { } known && (known.History, known.IsOnlyGroup) == (history, isOnly)
                ? known.Kinds
                : (_replaced = new Replaced(history, isOnly, program.Kinds.Find(history, isOnly))).Kinds;
        }
    }

    /// <summary>Whether the kinds of this build should be recorded. Thread-safe.</summary>
    public bool LacksProgram => _history.Find(program.Kinds.Program.Id) is null && HeldKinds.Count == 0;

    /// <inheritdoc cref="ShapeHistory.WhyUnsettled"/>
    public string? WhyUnsettled(NamedShape added) =>
        added.Stored.Role is ShapeRole.State or ShapeRole.Event ? _history.WhyUnsettled(added, _used) : null;

    /// <summary>Whether a kind has data that was written without a shape.</summary>
    public bool HasUnshaped(string kind) => _unshaped.ContainsKey(kind);

    /// <summary>A shape keeps the date at which any group first had it, and a name its first assumed shape.</summary>
    public void Record(StoredShape stored)
    {
        var (shape, known) = (new NamedShape(stored), _history.Find(stored.Id)?.Stored);
        var isAssumed = known?.IsAssumed == true || (stored.IsAssumed && _history.AssumedFor(shape) is null);
        var since = Math.Min(stored.Since, known?.Since ?? long.MaxValue);
        if (known is not null && (known.IsAssumed, known.Since) == (isAssumed, since)) return;
        if (known is null) MakeRoom(stored.Text.Length);
        Add(new StoredShape(stored) { IsAssumed = isAssumed, Since = since });
    }

    /// <summary>Replaces the shapes by those of a snapshot, before its actors are restored.</summary>
    public void Restore(IEnumerable<StoredShape> shapes)
    {
        (_history, _bytes) = (ShapeHistory.Empty, 0);
        _uses.Clear();
        _used = [];
        _unshaped.Clear();
        foreach (var stored in shapes) Add(stored);
    }

    public void Summarize(Totals totals)
    {
        foreach (var (shape, uses) in _uses) totals[$"uses of {shape:x}"] = uses;
        foreach (var (kind, values) in _unshaped) totals[$"unshaped of {kind}"] = values;
    }

    public void Resume(Totals totals)
    {
        foreach (var (shape, uses) in totals.Under("uses of "))
            _uses[ulong.Parse(shape, NumberStyles.HexNumber, CultureInfo.InvariantCulture)] = uses;
        _used = [.. _uses.Keys];
        foreach (var (kind, values) in totals.Under("unshaped of ")) _unshaped[kind] = values;
        OnChanged();
    }

    /// <summary>An actor has been added, changed or removed.</summary>
    public void OnReplaced(string kind, ActorRecord? before, ActorRecord? after)
    {
        var (isSameShape, hasSameReminders) = (before?.Shape == after?.Shape, before?.Reminders == after?.Reminders);
        if (!isSameShape && after is { } added) Count(kind, added.Shape, 1);
        if (!isSameShape && before is { } removed) Count(kind, removed.Shape, -1);
        if (hasSameReminders) return;
        foreach (var reminder in after?.Reminders ?? []) Count(kind, reminder.Shape, 1);
        foreach (var reminder in before?.Reminders ?? []) Count(kind, reminder.Shape, -1);
    }

    /// <summary>An event or an element of a collection has been added or dropped.</summary>
    public void OnEvent(ulong shape, int change)
    {
        if (shape != 0) Count(_uses, shape, change);
    }

    private bool IsInUse(NamedShape shape) => _uses.ContainsKey(shape.Id)
        || (shape.Stored is { IsAssumed: true, Role: ShapeRole.State } && HasUnshaped(shape.Stored.Kind));

    private void Add(StoredShape stored)
    {
        var shape = new NamedShape(stored);
        if (_history.Find(shape.Id) is null) _bytes += stored.Text.Length;
        _history = _history.With(shape);
        program.Learn(shape);
        OnChanged();
    }

    private void MakeRoom(int bytes)
    {
        bool IsFull() => _history.Count >= MaxShapes || _bytes + bytes > MaxBytes;
        if (!IsFull()) return;
        foreach (var unused in _history.All.Where(shape => !shape.Stored.IsAssumed && !IsInUse(shape)).TakeWhile(_ => IsFull()))
            (_history, _bytes) = (_history.Without(unused.Id), _bytes - unused.Stored.Text.Length);
    }

    private void Count(string kind, ulong shape, int change)
    {
        if (shape == 0) Count(_unshaped, kind, change);
        else Count(_uses, shape, change);
    }

    private void Count<TKey>(Dictionary<TKey, long> counts, TKey key, int change)
        where TKey : notnull
    {
        var count = CollectionsMarshal.GetValueRefOrAddDefault(counts, key, out var isKnown) += change;
        if (count == 0) counts.Remove(key);
        if (key is ulong shape && (count == 0 || !isKnown)) _used = count == 0 ? _used.Remove(shape) : _used.Add(shape);
        if (count != 0 && !isKnown) OnChanged();
    }

    private sealed record Replaced(ShapeHistory History, bool IsOnlyGroup, Dictionary<ActorKind, HeldKind> Kinds);
}
