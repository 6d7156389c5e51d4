using System.Text;
using Google.Protobuf;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Activations.Rows;

/// <summary>
/// Keeps the members that stored elements have and this build lacks, through one command. They follow an element's object. If the
/// command drops that, they go to the new element that <see cref="ElementPairs"/> would pair with it in an ordinary state.
/// </summary>
internal sealed class ElementHeirs(StateCodec codec)
{
    /// <summary>
    /// Beyond this number, only elements with unknown members are remembered, so that a long loop holds no memory.
    /// </summary>
    private const int MaxRemembered = 4096;

    private readonly Dictionary<object, object?> _read = new(ReferenceEqualityComparer.Instance);

    /// <summary>The elements with unknown members, by the keys of their rows.</summary>
    private readonly SortedDictionary<string, Legacy> _legacies = new(StringComparer.Ordinal);
    private readonly Dictionary<ElementRow, int> _indexes = new(ReferenceEqualityComparer.Instance);

    /// <summary>The bytes of the elements that were written without having been read, and what the others have kept.</summary>
    private readonly HashSet<ByteString> _new = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<ByteString, ReadOnlyMemory<byte>> _kept = new(ReferenceEqualityComparer.Instance);

    /// <summary>A row without a key is from an ordinary collection, and has an index if that is a list.</summary>
    public void OnRead<T>(ElementRow row, ulong shape, T element, object? unknown, int? index = null)
    {
        if ((unknown is not null || _read.Count < MaxRemembered) && element is not (null or string or ValueType))
            _read[element] = unknown;
        if (unknown is not UnknownMembers members) return;
        var key = row.Key.Length > 0 ? row.Key : $" {_legacies.Count:d10}";
        if (index is { } at) _indexes[row] = at;
        _legacies.TryAdd(key, new Legacy(row, shape, members, () => codec.KnownOf<T>(members)));
    }

    /// <param name="element">The element.</param>
    /// <param name="unknown">What the element had whose place it was assigned to.</param>
    public ByteString Write<T>(T element, object? unknown)
    {
        if (element is not null) unknown = _read.GetValueOrDefault(element, unknown);
        var value = UnsafeByteOperations.UnsafeWrap(codec.WriteState(element, unknown));
        if (unknown is UnknownMembers members) _kept[value] = members.Stored;
        else if (element is not null && !_read.ContainsKey(element)) _new.Add(value);
        return value;
    }

    /// <summary>Adds the unknown members of the dropped elements to the rows of their successors.</summary>
    /// <param name="changes">What the command leaves.</param>
    /// <param name="before">The former state.</param>
    /// <param name="after">The new state.</param>
    /// <exception cref="ActorDefinitionException">An element may have a successor, but it is not clear which.</exception>
    public void Complete(RowChanges changes, ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after)
    {
        if (_legacies.Count == 0) return;
        var (former, now, origins) = (HandlesIn(before.Span), HandlesIn(after.Span), new CollectionOrigins(before, after));
        var (keys, moved) = (changes.Rows.Select(row => row.Key).ToHashSet(), changes.Rows.ToLookup(row => row.Value, IdOf));
        var kept = changes.Rows.Where(row => _kept.ContainsKey(row.Value)).ToLookup(row => _kept[row.Value], IdOf);
        bool HasLeft(ElementRow row) => keys.Contains(row.Key) || origins.IsReplaced(IdOf(row)) || !now.ContainsKey(IdOf(row));

        // Reading an element again takes note of the collections within it.
        var dropped = _legacies.Values.ToArray()
            .Where(one => one.Row.Key.Length == 0 || (former.ContainsKey(IdOf(one.Row)) && HasLeft(one.Row)))
            .Where(one => !kept[one.Members.Stored].Concat(moved[one.Row.Value]).Any(id => origins.Had(id, one.Row)))
            .ToDictionary(one => one, one => one.Known());

        Pair((row, known, handles) => Encoding.UTF8.GetString(known.Span) + PlaceOf(row, known, handles));
        Pair((row, known, _) => Encoding.UTF8.GetString(known.Span) + row.Name);
        Pair(PlaceOf);
        RequireNoLoss(changes, dropped, before, after);

        void Pair(Func<ElementRow, ReadOnlyMemory<byte>, Dictionary<string, CollectionHandle>, string> markOf)
        {
            var marked = dropped.Keys.GroupBy(one => (one.Shape, markOf(one.Row, dropped[one], former)))
                .ToDictionary(same => same.Key, same => same.ToList());
            foreach (var row in changes.Rows.Where(row => dropped.Count > 0 && _new.Contains(row.Value)))
            {
                if (marked.GetValueOrDefault((row.Shape, markOf(row, row.Value.Memory, now))) is not [_, ..] same) continue;
                bool IsGone(Legacy one) => IdOf(one.Row) != IdOf(row) || keys.Contains(one.Row.Key);
                if (same.Find(one => origins.Had(IdOf(row), one.Row) && IsGone(one)) is not { } legacy) continue;
                row.Value = UnsafeByteOperations.UnsafeWrap(legacy.Members.AddTo(row.Value.ToByteArray(), dropped[legacy]));
                same.Remove(legacy);
                dropped.Remove(legacy);
            }
        }
    }

    /// <summary>
    /// Returns the former rows that new elements may succeed although the command has not read them. Their number follows that of
    /// the new ones, so that clearing a large collection stays cheap.
    /// </summary>
    public IEnumerable<(KeyRange Keys, int Count)> Unread(RowChanges changes, ReadOnlySpan<byte> before)
    {
        var (former, limit) = (HandlesIn(before), _new.Count == 0 ? 0 : _new.Count + MaxRemembered);
        bool MayHaveExisted(ElementRow row) => former.TryGetValue(IdOf(row), out var handle)
            && (handle.Keys != CollectionHandle.ByPosition || (ulong)IndexOf(row, handle) < (ulong)handle.Count);
        var replaced = changes.Rows.Where(row => (row.Value.IsEmpty || _new.Contains(row.Value)) && MayHaveExisted(row));
        return former.Keys.Except(changes.Collections).Select(id => (KeyRange.WithPrefix(id), limit))
            .Concat(replaced.Take(limit).Select(row => (new KeyRange(row.Key, row.Key + '\0'), 1)));
    }

    /// <summary>An element that is gone may have been changed or moved instead, if another one of its type is new.</summary>
    private void RequireNoLoss(
        RowChanges changes, Dictionary<Legacy, byte[]> dropped, ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after)
    {
        if (dropped.Count == 0) return;
        var inState = dropped.Keys.First().Members.TypesAdded(before, after);
        var added = changes.Rows.Where(row => _new.Contains(row.Value)).Select(row => row.Shape).ToHashSet();
        var moved = changes.Rows.Where(row => !_new.Contains(row.Value))
            .Select(row => _kept.TryGetValue(row.Value, out var stored) ? UnsafeByteOperations.UnsafeWrap(stored) : row.Value)
            .ToHashSet();
        bool MayHaveHeir(Legacy one) => added.Contains(one.Shape)
            || (one.Row.Key.Length > 0 && inState.Count > 0 && inState.Contains(one.Members.TypeOf(dropped[one])));
        if (dropped.Keys.FirstOrDefault(one => MayHaveHeir(one)
            && !moved.Contains(UnsafeByteOperations.UnsafeWrap(one.Members.Stored))) is { } lost)
            throw UnknownMembers.WouldLose(lost.Members.Names.First());
    }

    private static long IndexOf(ElementRow row, CollectionHandle list) =>
        ListKeys.PositionOf(row.Key[CollectionHandle.IdLength..]) - list.First;

    private static string IdOf(ElementRow row) => row.Key[..Math.Min(row.Key.Length, CollectionHandle.IdLength)];

    private static Dictionary<string, CollectionHandle> HandlesIn(ReadOnlySpan<byte> state) =>
        CollectionHandle.In(state, _ => true).Select(one => one.Handle).DistinctBy(one => one.Id).ToDictionary(one => one.Id);

    private string PlaceOf(ElementRow row, ReadOnlyMemory<byte> known, Dictionary<string, CollectionHandle> handles) =>
        _indexes.TryGetValue(row, out var index) ? $"{index} {codec.FirstValueOf(known)}"
        : handles.GetValueOrDefault(IdOf(row)) is { Keys: CollectionHandle.ByPosition } list
            ? $"{IndexOf(row, list)} {codec.FirstValueOf(known)}"
            : $"key {row.Name}";

    private sealed record Legacy(ElementRow Row, ulong Shape, UnknownMembers Members, Func<byte[]> Known);
}
