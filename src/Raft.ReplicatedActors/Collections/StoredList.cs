using System.Collections;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Collections;

/// <summary>
/// A list in an actor's state whose elements are stored one by one, so that a command pays only for those that it touches. It
/// commits and rolls back with its state, and reads what a <see cref="List{T}"/> has stored. Like that, it is not thread-safe.
/// </summary>
/// <remarks>Adding and removing at either end touches one element. Elsewhere it moves those up to the nearer end.</remarks>
/// <typeparam name="T">The type of the elements. A change within an element is stored too.</typeparam>
[JsonConverter(typeof(StoredCollectionConverter))]
public sealed class StoredList<T> : IList<T>, IReadOnlyList<T>, IStoredCollection
{
    private readonly Elements<T> _elements = new(CollectionHandle.ByPosition);

    /// <summary>The positions that were read last.</summary>
    private (long First, long Last)? _read;

    /// <summary>The element that the program has just got.</summary>
    private (int Index, int Version)? _got;

    /// <summary>Creates an empty list.</summary>
    public StoredList()
    {
    }

    /// <summary>Creates a list with some elements.</summary>
    public StoredList(IEnumerable<T> items) => AddRange(items);

    /// <inheritdoc cref="List{T}.Count"/>
    public int Count => _elements.Count;

    bool ICollection<T>.IsReadOnly => false;

    IEnumerable<(object? Key, object? Value)> IStoredCollection.Loaded =>
        _elements.Loaded
            .Select(one => ((object?)(int)(ListKeys.PositionOf(one.Key) - _elements.First), (object?)one.Element.Value));

    /// <inheritdoc cref="List{T}.this"/>
    public T this[int index]
    {
        get
        {
            _got = (index, _elements.Version);
            return Load(index).Value;
        }
        set
        {
            // An edited copy keeps the unknown members. The scope pairs all others, as it must for structs that are swapped.
            var (former, isEdited) = (Load(index), _got == (index, _elements.Version) && !typeof(T).IsValueType);
            _elements.Set(KeyAt(index), Element<T>.Of(value, replaced: isEdited ? former : null));
            _got = null;
        }
    }

    /// <inheritdoc/>
    public void Add(T item) => Insert(Count, item);

    /// <summary>Adds elements at the end.</summary>
    public void AddRange(IEnumerable<T> items)
    {
        foreach (var item in items.ToArray()) Add(item);
    }

    /// <inheritdoc/>
    public void Insert(int index, T item)
    {
        RequireRange(index, count: 0);
        Resize(index, removed: 0, added: 1);
        _elements.Set(KeyAt(index), Element<T>.Of(item));
    }

    /// <inheritdoc/>
    public void RemoveAt(int index) => RemoveRange(index, count: 1);

    /// <summary>Removes consecutive elements, without reading them.</summary>
    public void RemoveRange(int index, int count)
    {
        RequireRange(index, count);
        if (count == Count && count > 1) Clear();
        else if (count > 0) Resize(index, count, added: 0);
    }

    /// <inheritdoc/>
    public bool Remove(T item)
    {
        var index = IndexOf(item);
        if (index >= 0) RemoveAt(index);
        return index >= 0;
    }

    /// <summary>Reads all elements, removes those that match, and returns their number.</summary>
    public int RemoveAll(Predicate<T> match)
    {
        int[] kept = [.. Enumerable.Range(0, Count).Where(index => !match(this[index]))];
        var removed = Count - kept.Length;

        // The longest run of elements stays in its place, and the others close up to it from both sides.
        var start = kept.Index().CountBy(one => one.Item - one.Index).DefaultIfEmpty().MaxBy(run => run.Value).Key;
        var moves = kept.Select((from, index) => (From: from, To: start + index));
        foreach (var (from, to) in moves.TakeWhile(one => one.From < one.To).Reverse()) Move(from, to);
        foreach (var (from, to) in moves.Where(one => one.From > one.To)) Move(from, to);
        RemoveRange(start + kept.Length, removed - start);
        RemoveRange(0, start);
        return removed;
    }

    /// <summary>Removes all elements, in constant time.</summary>
    public void Clear() => _elements.Clear();

    /// <summary>Returns consecutive elements.</summary>
    public List<T> GetRange(int index, int count)
    {
        RequireRange(index, count);
        return [.. Enumerable.Range(index, count).Select(at => this[at])];
    }

    /// <summary>Returns the last elements. Unlike the method of LINQ, it does not pass over the others.</summary>
    public IEnumerable<T> TakeLast(int count) => From(() => Count - Math.Clamp(count, 0, Count));

    /// <summary>Returns the elements from the last one back, as they are needed. The list does not change.</summary>
    public IEnumerable<T> Reverse() => _elements.AsCopy(Backwards());

    /// <inheritdoc/>
    public int IndexOf(T item) => FindIndex(other => EqualityComparer<T>.Default.Equals(other, item));

    /// <summary>Returns the position of the first element that matches; -1 if none does.</summary>
    public int FindIndex(Predicate<T> match) => Enumerable.Range(0, Count).FirstOrDefault(index => match(this[index]), -1);

    /// <inheritdoc/>
    public bool Contains(T item) => IndexOf(item) >= 0;

    /// <inheritdoc/>
    public void CopyTo(T[] array, int arrayIndex) => GetRange(0, Count).CopyTo(array, arrayIndex);

    /// <inheritdoc/>
    public IEnumerator<T> GetEnumerator() => From(() => 0).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    object? IStoredCollection.ElementAt(object key) => this[(int)key];

    void IStoredCollection.Read(ref Utf8JsonReader json, JsonSerializerOptions options)
    {
        if (_elements.TryReadHandle(ref json, JsonTokenType.StartArray)) return;
        while (json.Read() && json.TokenType != JsonTokenType.EndArray)
            _elements.Set(KeyAt(Count), Element<T>.Read(ref json, options, index: _elements.Count++));
    }

    void IStoredCollection.Write(Utf8JsonWriter json, JsonSerializerOptions options)
    {
        if (_elements.TryWriteHandle(json)) return;
        json.WriteStartArray();
        for (var index = 0; index < Count; index++) Load(index).Write(json, options);
        json.WriteEndArray();
    }

    private string KeyAt(int index) => ListKeys.Of(_elements.First + index);

    private IEnumerable<T> From(Func<int> first)
    {
        for (int index = first(), version = _elements.Version; index < Count; index++)
        {
            yield return this[index];
            _elements.RequireVersion(version);
        }
    }

    private IEnumerable<T> Backwards()
    {
        if (Count > 0 && _elements.Lacks(KeyAt(Count - 1)))
        {
            var last = _elements.First + Count - 1;
            _read = (last - Elements<T>.LastRows + 1, last);
            _elements.ReadAhead(ListKeys.Of(_read.Value.First), ListKeys.Of(last));
        }

        for (var index = Count - 1; index >= 0; index--) yield return this[index];
    }

    private void RequireRange(int index, int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(index, Count - count);
    }

    private Element<T> Load(int index)
    {
        RequireRange(index, count: 1);
        return _elements.Load(KeyAt(index), Find(index));
    }

    /// <summary>A loop in either direction reads ever larger pages.</summary>
    private Element<T> Find(int index)
    {
        var (key, position) = (KeyAt(index), _elements.First + index);
        if (_elements.Lacks(key))
        {
            var ahead = _read is var (first, last) ? Math.Min(8 * (last - first + 1), Elements<T>.MaxPageRows) - 1 : 0;
            _read = position == _read?.Last + 1 ? (position, position + ahead)
                : position == _read?.First - 1 ? (position - ahead, position)
                : (position, position);
            _elements.ReadAhead(ListKeys.Of(_read.Value.First), ListKeys.Of(_read.Value.Last));
        }

        return _elements.Find(key) ?? throw new InvalidOperationException($"The row of element {index} is missing.");
    }

    private void Move(int from, int to) => _elements.Set(KeyAt(to), Find(from));

    /// <summary>Moves the shorter side of the list, so that a number of elements takes the place of another.</summary>
    private void Resize(int index, int removed, int added)
    {
        _elements.OnChanging();
        var (growth, behind) = (added - removed, Count - index - removed);
        var (isFront, count) = (index < behind, checked(Count + growth));
        var (start, length, shift) = isFront ? (0, index, -growth) : (index + removed, behind, growth);
        for (var i = 0; i < length; i++)
        {
            var from = start + (shift < 0 ? i : length - 1 - i);
            Move(from, from + shift);
        }

        for (var i = 0; i < -growth; i++) _elements.Set(KeyAt(isFront ? i : count + i), element: null);
        if (isFront) _elements.First += shift;
        (_elements.Count, _elements.Version) = (count, _elements.Version + 1);
    }
}
