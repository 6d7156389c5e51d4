using System.Buffers.Text;
using System.IO.Hashing;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Raft.Actors.Formatting;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Activations.Decisions;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Storage.Rows;

namespace Raft.ReplicatedActors.Activations.Rows;

/// <summary>
/// The rows of one actor for code that runs away from the turn, and the changes that it makes. The tables belong to the turn, so
/// each read waits for that.
/// </summary>
/// <param name="scheduler">Has the group's rows.</param>
/// <param name="kind">The actor's kind.</param>
/// <param name="actor">The actor; null if it does not exist.</param>
/// <param name="job">The handler; null for other readers.</param>
internal sealed class RowSession(HandlerScheduler scheduler, ActorKind kind, ActorRecord? actor, HandlerJob? job) : IRowScope
{
    /// <summary>The number of elements that one command can change.</summary>
    public const int MaxRows = 2_000_000;

    /// <summary>The budget learns of elements in steps of this size.</summary>
    private const int KeptStep = 256 << 10;

    private readonly StateCodec _codec = StateCodec.Of(scheduler.Catalog.Codec);
    private readonly RowOverlay _changes = new(actor?.Rows?.Overlay);

    /// <summary>The stamps that each collection has had since the start.</summary>
    private readonly Dictionary<string, (long First, long Last)> _stamps = StampsOf(actor);

    /// <summary>The earlier shapes whose rows are known to be read in the same way each time.</summary>
    private ElementHeirs? _heirs;

    /// <summary>
    /// For each type that was written: what reads a former row, or null if no other build has stored that type.
    /// </summary>
    private Dictionary<Type, Action<ElementRow>?>? _readers;
    private int _created;

    /// <summary>Null unless changes are refused; then, whether one was.</summary>
    private bool? _hasRefused;
    private bool _isWatched;

    public bool KeepsChanges => job is { IsQuery: false };

    public bool IsHashing { get; private set; }

    public bool HasNewShape => actor?.Shape != scheduler.Catalog.Shapes.StatesOf(kind).Current.Id;

    public ISet<string>? UnknownNames { get; set; }

    /// <summary>About the memory of the elements that the code has read and may still have.</summary>
    public long KeptBytes { get; private set; }

    public IEnumerable<ReadOnlyMemory<byte>> Written =>
        _changes.Rows.From("").Select(row => row.Value.Value.Memory).Where(element => !element.IsEmpty);

    public bool Has(CollectionHandle handle) =>
        _stamps.TryGetValue(handle.Id, out var stamps) && stamps.First <= handle.Stamp && handle.Stamp <= stamps.Last;

    public bool TryKeep(long bytes)
    {
        var (before, after) = (KeptBytes / KeptStep, (KeptBytes + bytes) / KeptStep);
        if (after != before && job?.TryHoldElements(after * KeptStep) == false) return false;
        KeptBytes += bytes;
        return true;
    }

    public Exception NoRoom() => new ActorDefinitionException(
        $"{kind.Name}.{job!.Signature} holds {Readable.Bytes(KeptBytes)} of elements, and with all other calls a heap of "
        + $"{Readable.Bytes(job.Host.Heap.HeapBytes)} has no room for more now. Make fewer calls at once, keep fewer elements in "
        + "each, or give all nodes more memory.");

    public RowPage Read(KeyRange range, int count) => Read(range, count, _changes);

    private RowPage Read(KeyRange range, int count, RowOverlay changes) =>
        scheduler.Host.Runner.WaitFor(scheduler.Turns, () => ReadOnTurn(range, count, changes), IsOver)
        ?? throw new ActorFailedException($"The rows of {kind.Name} can't be read any more: their handler or node has ended.");

    public T Decode<T>(ElementRow row, out object? unknown)
    {
        var shape = ShapeOf<T>();
        if (scheduler.Shapes.History.FindMisreading(shape, row.Value.Memory, row.Shape) is { } why)
            throw Outcomes.Unreadable(why).ToException();
        var element = _codec.ReadState<T>(row.Value.Memory, out unknown);
        if (unknown is UnknownMembers members) UnknownNames?.UnionWith(members.Names);
        if (KeepsChanges) (_heirs ??= new ElementHeirs(_codec)).OnRead(row, shape.Id, element, unknown);

        return element;
    }

    public object? Adopt<T>(T element, ElementRow row, int? index)
    {
        // A collection within an element becomes a part of its row, also in a member that this build lacks.
        var whole = actor?.Rows?.Bytes <= InlinedRows.MaxBytes && HandlesIn(row) is [_, ..] own
            ? CollectionHandle.Replace(row.Value.Span, own.Select(Inlined))
            : row.Value.Memory;
        _codec.ReadState<T>(whole, out var unknown);
        if (unknown is not UnknownMembers members) return unknown;
        UnknownNames?.UnionWith(members.Names);
        (_heirs ??= new ElementHeirs(_codec)).OnRead(row, ShapeOf<T>().Id, element, unknown, index);
        return unknown;
    }

    /// <summary>A collection within an element is a part of its row. What is computed is not, since it may vary.</summary>
    public ElementRow Encode<T>(T element, object? unknown)
    {
        using var inline = RowScopes.EnterElement(this);
        if (KeepsChanges && !(_readers ??= []).ContainsKey(typeof(T))) _readers[typeof(T)] = ReaderOf<T>();
        var value = _heirs?.Write(element, unknown) ?? UnsafeByteOperations.UnsafeWrap(_codec.WriteState(element, unknown));
        return new ElementRow { Value = value, Shape = ShapeOf<T>().Id };
    }

    public ulong? HashOf<T>(T element) => _isWatched ? _codec.HashOf(element) : null;

    /// <summary>Runs code that hashes the state. From here on, the collections count the changes to their elements.</summary>
    public ulong? Watch(Func<ulong?> hashState)
    {
        _isWatched = IsHashing = true;
        var hash = hashState();
        IsHashing = false;
        return hash;
    }

    public bool HasComputed<T>() => ShapeOf<T>().Shape.Types?.Values.Any(type => type.Computed is not null) == true;

    public bool IsValue<T>() => _codec.GraphOf(typeof(T))!.IsValue;

    /// <summary>No other job has this group, term and number. The text needs no escapes in JSON.</summary>
    public string NewId()
    {
        var own = (ActorJob)job!;
        var origin = $"{own.Sequencer.Source} {own.Sequencer.Term.Value} {own.Number} {actor?.Revision} {++_created} {own.Key}";
        return Base64Url.EncodeToString(XxHash128.Hash(Encoding.UTF8.GetBytes(origin)))[..CollectionHandle.IdLength];
    }

    public void Write(CollectionHandle handle, IEnumerable<ElementRow> rows)
    {
        if (_hasRefused is not null)
        {
            _hasRefused = true;
            throw new ActorDefinitionException("The rows can't change here.");
        }

        var stamps = _stamps.GetValueOrDefault(handle.Id);
        _stamps[handle.Id] = stamps.Last + 1 == handle.Stamp ? (stamps.First, handle.Stamp) : throw Shared();
        foreach (var row in rows) _changes.Rows.Set(row.Key, row, out _);
    }

    /// <summary>Runs code whose attempts to change rows throw, and says whether it has made one.</summary>
    public T WithoutChanges<T>(Func<T> run, out bool hasTried)
    {
        _hasRefused = false;
        var result = run();
        (hasTried, _hasRefused) = (_hasRefused.Value, null);
        return result;
    }

    /// <summary>Returns the collections that a new state has, and their changes; null if it has none.</summary>
    /// <exception cref="ActorDefinitionException">The changes are too large, or the state has a collection twice.</exception>
    public RowChanges? ChangesFor(ReadOnlyMemory<byte> state)
    {
        if (_stamps.Count == 0) return null;
        var found = CollectionHandle.In(state.Span, _stamps.ContainsKey);
        var (changes, ids) = (new RowChanges(), new HashSet<string>(StringComparer.Ordinal));
        foreach (var (_, handle) in found)
            changes.Collections.Add(ids.Add(handle.Id) && handle.Stamp == _stamps[handle.Id].Last ? handle.Id : throw Shared());
        changes.Rows.Add(
            _changes.Rows.From("").Where(row => ids.Contains(row.Key[..CollectionHandle.IdLength])).Select(row => row.Value));
        if (actor is { Rows: not null } former && _readers?.Values.Any(one => one is not null) == true)
            ReadReplaced(changes, former);
        if (actor is { } before) _heirs?.Complete(changes, before.State, state);
        if (changes.Rows.Any(row => CollectionHandle.MayBeIn(row.Value.Span) && HandlesIn(row).Count > 0))
            throw new ActorDefinitionException(
                $"An element of {kind.Name} has a large stored collection in a member that this build lacks, and can't become a "
                + "row; the state is unchanged. Add the member again, and clear it first.");
        if (changes.Rows.Count > MaxRows)
            throw new ActorDefinitionException(
                $"{kind.Name} would change {changes.Rows.Count} elements, and one command can change {MaxRows}; its state is "
                + "unchanged. Spread the work over several commands.");
        if (found.Count == 0) return null;
        return Changes.ProblemOf(job!, changes.Rows.Sum(row => (long)row.Value.Length + row.Name.Length)) is { } tooLarge
            ? throw tooLarge
            : changes;
    }

    /// <summary>Returns the collections that the actor's next handler sees, before these changes are applied.</summary>
    public ActorRows After(RowChanges changes) =>
        new([.. changes.Collections.Select(id => new CollectionSize { Id = id })]) { Overlay = _changes };

    private static Dictionary<string, (long, long)> StampsOf(ActorRecord? actor) => actor is { Rows: { } rows } stored
        ? CollectionHandle.In(stored.State.Span, rows.Collections.Select(one => one.Id).ToHashSet().Contains)
            .ToDictionary(one => one.Handle.Id, one => (one.Handle.Stamp, one.Handle.Stamp))
        : [];

    private Action<ElementRow>? ReaderOf<T>()
    {
        var own = ShapeOf<T>();
        var shapes = scheduler.Shapes.History.All.Where(own.IsNamedLike).Select(one => one.Id).ToHashSet();
        if (shapes.All(id => id == own.Id)) return null;
        _heirs ??= new ElementHeirs(_codec);
        return row =>
        {
            if (shapes.Contains(row.Shape)) UserCode.OrDefault(() => new Element<T> { Row = row }.Load(this));
        };
    }

    private void ReadReplaced(RowChanges changes, ActorRecord former)
    {
        var unchanged = new RowOverlay(former.Rows!.Overlay);
        foreach (var (keys, count) in _heirs!.Unread(changes, former.State.Span))
        {
            for (var (rest, left) = (keys, Has(keys) ? count : 0); left > 0 && !rest.IsEmpty;)
            {
                var page = Read(rest, Math.Min(left, Elements<object>.MaxPageRows), unchanged);
                foreach (var read in _readers!.Values.OfType<Action<ElementRow>>().ToArray()) page.Rows.ToList().ForEach(read);
                (rest, left) = (rest with { First = page.Keys.End! }, left - page.Rows.Count);
            }
        }

        bool Has(KeyRange keys) => _stamps.ContainsKey(keys.First[..CollectionHandle.IdLength]);
    }

    private List<(Range, CollectionHandle)> HandlesIn(ElementRow row) => CollectionHandle.In(row.Value.Span, _stamps.ContainsKey);

    private (Range, Action<Utf8JsonWriter>) Inlined((Range Place, CollectionHandle Handle) found) =>
        (found.Place, json => found.Handle.Write(json, RowsIn(KeyRange.WithPrefix(found.Handle.Id))));

    private IEnumerable<ElementRow> RowsIn(KeyRange range)
    {
        while (!range.IsEmpty)
        {
            var page = Read(range, Elements<object>.MaxPageRows);
            foreach (var row in page.Rows) yield return row;
            range = range with { First = page.Keys.End! };
        }
    }

    private bool IsOver() => scheduler.IsStopped || job is { IsEnded: true };

    private NamedShape ShapeOf<T>() => scheduler.Catalog.Shapes.Of(ShapeRole.Element, kind.Name, typeof(T));

    private ActorDefinitionException Shared() =>
        new($"The state of {kind.Name} would have one stored collection in two places: keep it in one, or store a copy.");

    private RowPage? ReadOnTurn(KeyRange range, int count, RowOverlay changes)
    {
        try
        {
            return IsOver() || _changes.Older is { IsLost: true } ? null : scheduler.Rows.Read(range, count, changes);
        }
        catch (StateLostException lost)
        {
            // The handler could catch it. This stops the node before the turn hears of the handler's end.
            scheduler.Turns.Post(() => throw lost);
            return null;
        }
    }
}
