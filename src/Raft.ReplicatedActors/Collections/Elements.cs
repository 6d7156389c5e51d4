using System.Text.Json;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Collections;

/// <summary>
/// The elements of one stored collection by their sort keys: those that the program has touched, over the rows. Without a handle,
/// all are in memory.
/// </summary>
/// <param name="keys">As in <see cref="CollectionHandle.Keys"/>.</param>
internal sealed class Elements<T>(string keys)
{
    public const int MaxPageRows = 1024;

    /// <summary>A walk backwards usually fills a page of up to 25, and a second read costs more than a few spare rows.</summary>
    public const int LastRows = 26;

    private const int MaxRecentBytes = 4 << 20;

    /// <summary>Values have no identity, so a sample shows how many the program has kept.</summary>
    private const int ValuesPerSample = 64;

    /// <summary>The value of a removed element is null.</summary>
    private OrderedMap<Element<T>?> _touched = new();
    private CollectionHandle? _handle;
    private RowPage? _page;
    private long _changes;
    private Queue<(string Key, Element<T> Element)>? _recent;
    private long _recentBytes;
    private PassedElements? _passed;
    private int _values;
    private Action? _beforeChange;

    public int Count { get; set; }

    /// <inheritdoc cref="CollectionHandle.First"/>
    public long First { get; set; }

    /// <summary>Counts the changes that end an enumeration.</summary>
    public int Version { get; set; }

    public IEnumerable<(string Key, Element<T> Element)> Loaded =>
        _touched.From("").Where(one => one.Value is { IsLoaded: true })!;

    private PassedElements Passed => _passed ??= new PassedElements();

    private string Id => _handle!.Value.Id;

    private IRowScope Scope => RowScopes.Current is { } scope && scope.Has(_handle!.Value)
        ? scope
        : throw new ActorDefinitionException(
            $"The elements of this stored collection of {typeof(T).Name} are not available here: only handlers of its actor can "
            + "read them, from the current State. Searches and projections get them unless they omit rows.");

    public void RequireVersion(int version)
    {
        if (version != Version) throw new InvalidOperationException("The collection has changed during its enumeration.");
    }

    /// <summary>Lets a loop change the collection, as it may over LINQ's copy. The rest is read before that.</summary>
    public IEnumerable<TItem> AsCopy<TItem>(IEnumerable<TItem> items)
    {
        using var rest = items.GetEnumerator();
        List<TItem> copy = [];
        void Copy()
        {
            while (rest.MoveNext()) copy.Add(rest.Current);
        }

        _beforeChange += Copy;
        try
        {
            while (rest.MoveNext()) yield return rest.Current;
        }
        finally
        {
            _beforeChange -= Copy;
        }

        foreach (var item in copy) yield return item;
    }

    public void OnChanging()
    {
        (var copy, _beforeChange) = (_beforeChange, null);
        copy?.Invoke();
    }

    /// <summary>Whether <see cref="Find"/> would have to read.</summary>
    public bool Lacks(string key) =>
        _handle is not null && !_touched.TryGetValue(ref key, out _) && _page?.Covers(Id + key) != true;

    /// <summary>Reads the rows from one key to another at once.</summary>
    public void ReadAhead(string first, string last) =>
        _page = Scope.Read(new KeyRange(Id + first, $"{Id}{last}\0"), MaxPageRows);

    /// <returns>Null if there is no such element.</returns>
    public Element<T>? Find(string key)
    {
        if (_touched.TryGetValue(ref key, out var touched) || _handle is null) return touched;
        var stored = Id + key;
        var page = _page is { } read && read.Covers(stored) ? read : Scope.Read(new KeyRange(stored, $"{stored}\0"), count: 1);
        return page.From(stored) is { } row && row.Key == stored ? new Element<T> { Row = row, Name = row.Name } : null;
    }

    /// <summary>Returns the first key that is not below another one; null if there is none.</summary>
    public string? KeyFrom(string first)
    {
        while (true)
        {
            var (stored, touched) = (StoredKeyFrom(first), _touched.From(first).FirstOrDefault());
            if (touched.Key is null || (stored is not null && string.CompareOrdinal(stored, touched.Key) < 0)) return stored;
            if (touched.Value is not null) return touched.Key;
            first = touched.Key + '\0';
        }
    }

    /// <summary>Returns the last key that is below another one, or the last of all; null if there is none.</summary>
    public string? KeyBefore(string? end)
    {
        while (true)
        {
            var (stored, touched) = (StoredKeyBefore(end), _touched.Before(end).FirstOrDefault());
            if (touched.Key is null || (stored is not null && string.CompareOrdinal(stored, touched.Key) > 0)) return stored;
            if (touched.Value is not null) return touched.Key;
            end = touched.Key;
        }
    }

    /// <summary>An element that a command can change stays, so that its changes are stored. A query keeps the last few.</summary>
    public Element<T> Load(string key, Element<T> element)
    {
        if (element.IsLoaded) return element;
        var scope = Scope;
        if (_passed?.Take(key, scope) is { } known && !scope.IsValue<T>() && !typeof(T).IsValueType) element.Revive(known);
        else element.Load(scope);
        if (scope.IsValue<T>())
        {
            if (++_values % ValuesPerSample != 0 || typeof(T).IsValueType) return element;
            Passed.Keep(ValuesPerSample * element.Bytes, scope);
            Passed.Add(key, element.Value, ValuesPerSample * element.Bytes, scope);
            return element;
        }

        if (!scope.TryKeep(element.Bytes)) Passed.Keep(element.Bytes, scope);
        element.Look(scope);
        _touched.Set(key, element, out _);
        if (!scope.KeepsChanges) Pass(key, element, scope);
        return element;
    }

    /// <param name="key">The sort key.</param>
    /// <param name="element">Null to remove it.</param>
    public void Set(string key, Element<T>? element)
    {
        OnChanging();
        _changes++;
        if (element is null && _handle is null) _touched.Remove(key);
        else _touched.Set(key, element, out _);
    }

    /// <summary>The group removes the rows of a handle that its state no longer has.</summary>
    public void Clear()
    {
        OnChanging();
        (_touched, _handle, _page, Count, First, Version) = (new(), null, null, 0, 0, Version + 1);
    }

    /// <returns>False if the JSON has the elements themselves, which begin with this token.</returns>
    public bool TryReadHandle(ref Utf8JsonReader json, JsonTokenType start)
    {
        if (json.TokenType == start) return false;
        var handle = (json.TokenType == JsonTokenType.String ? CollectionHandle.Parse(json.GetString()!) : null)
            ?? throw new JsonException();
        if (handle.Keys != keys)
            throw new ActorDefinitionException(
                $"The keys of a stored collection have changed from {handle.Keys} to {keys}. Undo the change, or give the state "
                + "a new [StateVersion] and a migration.");
        (_handle, First, Count) = (handle, handle.First, handle.Count);
        return true;
    }

    /// <returns>False if the JSON needs the elements themselves.</returns>
    public bool TryWriteHandle(Utf8JsonWriter json)
    {
        if (_handle is not null && RowScopes.IsEntered && RowScopes.Current is { IsHashing: true } scope)
        {
            _changes += Loaded.Count(one => one.Element.Look(scope));
            json.WriteStringValue($"{Id} {_changes}");
            return true;
        }

        var isReading = RowScopes.IsStoring && RowScopes.Current is not { KeepsChanges: true };
        if (!RowScopes.IsStoring || (isReading && _handle is null)) return false;
        if (Count == 0) Clear();
        else if (isReading) json.WriteStringValue((_handle!.Value with { Count = Count }).ToString());
        else json.WriteStringValue(Store(_handle is null ? RowScopes.Current! : Scope).ToString());
        return Count > 0;
    }

    private void Pass(string key, Element<T> element, IRowScope scope)
    {
        (_recent ??= new()).Enqueue((key, element));
        for (_recentBytes += element.Bytes; _recentBytes > MaxRecentBytes && _recent.Count > 1;)
        {
            var (first, oldest) = _recent.Dequeue();
            _recentBytes -= oldest.Bytes;
            if (!_touched.TryGetValue(ref first, out var current) || current != oldest) continue;
            if (oldest.Look(scope)) _changes++;
            _touched.Remove(first);
            Passed.Add(first, oldest.Value, oldest.Bytes, scope);
        }
    }

    private CollectionHandle Store(IRowScope scope)
    {
        var before = _handle ?? new CollectionHandle(scope.NewId(), keys, First: 0, Count: 0, Stamp: 0);
        List<(string Key, Element<T>? Element, ElementRow Row)> changes = [];
        foreach (var (key, element) in _touched.From(""))
        {
            var row = element is null ? new ElementRow { Key = before.Id + key } : element.ChangeAt(before.Id + key, scope);
            if (row is not null) changes.Add((key, element, row));
        }

        // A build that can't read the rows must not take over their state and add its own, or no build could read them all.
        if (_handle is not null && scope.HasNewShape && StoredKeyFrom("") is { } oldest)
            _ = scope.Decode<T>(_page!.From(Id + oldest)!, out _);
        if (changes.Count == 0) return before;

        var after = before with { First = First, Count = Count, Stamp = before.Stamp + 1 };
        scope.Write(after, changes.Select(change => change.Row));
        foreach (var (key, element, row) in changes)
        {
            if (element is not { IsLoaded: true } || scope.IsValue<T>()) _touched.Remove(key);
            else element.Row = row;
        }

        (_handle, _page) = (after, null);
        return after;
    }

    private string? StoredKeyFrom(string first)
    {
        if (_handle is null) return null;
        for (var range = KeyRange.WithPrefix(Id) with { First = Id + first }; !range.IsEmpty;)
        {
            var count = _page?.Keys.End == range.First ? Math.Clamp(4 * _page.Rows.Count, 64, MaxPageRows) : 16;
            if (_page?.Covers(range.First) != true) _page = Scope.Read(range, count);
            if (_page.From(range.First) is { } row) return row.Key[CollectionHandle.IdLength..];
            range = range with { First = _page.Keys.End! };
        }

        return null;
    }

    private string? StoredKeyBefore(string? end)
    {
        if (_handle is null) return null;
        var range = KeyRange.WithPrefix(Id) with { IsDescending = true };
        for (range = end is null ? range : range.After(Id + end); !range.IsEmpty; range = range.After(_page!.Keys.First))
        {
            var count = _page?.Keys.First == range.End ? Math.Clamp(4 * _page!.Rows.Count, 64, MaxPageRows) : LastRows;
            if (_page is null || string.CompareOrdinal(_page.Keys.First, range.End) >= 0
                || string.CompareOrdinal(_page.Keys.End, range.End) < 0)
                _page = Scope.Read(range, count);
            if (_page.Before(range.End!) is { } row) return row.Key[CollectionHandle.IdLength..];
        }

        return null;
    }
}
