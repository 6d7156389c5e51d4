using Raft.Actors.StateMachines;

namespace Raft.Actors.Tables;

/// <summary>
/// One of a state machine's <see cref="StateTables"/>: a map in the order of its keys. Its changes are in memory until the
/// runtime commits them to the store; without a store, all rows are. No row may be changed while the map is enumerated.
/// </summary>
/// <typeparam name="TValue">The type of the values, which must not change themselves.</typeparam>
internal sealed class StoredMap<TValue>(StateTables tables, byte number, RowFormat<TValue> format) : ITable
    where TValue : struct
{
    /// <summary>The oldest first. Pinned layers come before the one that is not, which takes the changes.</summary>
    private readonly List<RowLayer<TValue>> _layers = [];
    private readonly ReadRows<TValue> _read = new(tables.Cache, number, format);

    /// <summary>
    /// No row has a lower key; null if there is no row. A queue thus skips its deleted rows, and an empty table the store.
    /// </summary>
    private string? _lowest;

    public byte Number => number;

    public long BufferedBytes
    {
        get
        {
            var bytes = 0L;
            for (var i = 0; i < _layers.Count; i++) bytes += _layers[i].Bytes;
            return bytes;
        }
    }

    public bool MayHaveRows => _lowest is not null;

    public TValue this[string key] => Find(key) ?? throw new KeyNotFoundException();

    public TValue? Find(string key) => Find(ref key);

    /// <summary>Finds a value, and replaces the key by an equal one that the map holds, so that no second one is kept.</summary>
    public TValue? Find(ref string key)
    {
        if (_read.TryGet(key, out var known)) return known;
        for (var i = _layers.Count - 1; i >= 0; i--)
        {
            if (_layers[i].Rows.TryGetValue(ref key, out var buffered)) return buffered;
        }

        if (tables.Store is not { } store || IsBelowAll(key)) return null;
        var stored = store.Get(RowKey.Encode(number, key));
        TValue? value = stored is null ? null : format.Read(stored);
        _read.OnRead(key, value);
        return value;
    }

    public void Set(string key, TValue value)
    {
        if (IsBelowAll(key)) _lowest = key;
        _read.OnChanged(key, value);
        Newest().Set(key, value);
    }

    public void Remove(string key)
    {
        _read.OnChanged(key, value: null);
        var layer = Newest();
        if (_layers.Count == 1 && tables.Store is null) layer.Forget(key);
        else layer.Set(key, value: null);
        if (number < StateTables.FirstIndex || OwnTables.IsInSnapshot(number)) tables.HasRemovals = true;
    }

    /// <summary>
    /// Removes a row of a table whose rows are only added and removed, never replaced. One that comes and goes between two
    /// commits then leaves no deletion to write.
    /// </summary>
    public void RemoveAdded(string key)
    {
        if (_layers is [.., { IsPlain: true } layer] && layer.Rows.TryGetValue(ref key, out _))
        {
            _read.OnChanged(key, value: null);
            layer.Forget(key);
        }
        else
        {
            Remove(key);
        }
    }

    public IEnumerable<(string Key, TValue Value)> In(KeyRange range) =>
        Rows(range).Select(row => (row.Key, row.Value ?? format.Read(row.Stored!)));

    public IEnumerable<string> KeysIn(KeyRange range) => Rows(range).Select(static row => row.Key);

    /// <summary>Captures the map as it is now, in constant time.</summary>
    public IStateCapture Capture() => new TableCapture<TValue>(Pin(), tables.Store?.OpenView());

    IFrozenTable ITable.Freeze() => Pin();

    /// <summary>Removes all rows, while there is no store.</summary>
    public void Clear()
    {
        _layers.Clear();
        _read.ForgetLast();
        _lowest = null;
    }

    void ITable.OnAttached()
    {
        _lowest = "";
        _ = Rows(KeyRange.All).Any();
    }

    /// <summary>The layers of a frozen table are no longer read.</summary>
    /// <param name="layers">The layers, which may have left the map meanwhile.</param>
    /// <param name="areStored">Whether the store has them now.</param>
    public void Unpin(RowLayer<TValue>[] layers, bool areStored)
    {
        foreach (var layer in layers) layer.Pins--;
        if (areStored) _layers.RemoveAll(layers.Contains);
        while (_layers is [.., { Pins: 0 } older, var newer])
        {
            _layers.RemoveAt(_layers.Count - 1);
            var hidesRows = _layers.Count > 1 || tables.Store is not null;
            foreach (var (key, value) in newer.Rows.From(""))
            {
                if (value is not null || hidesRows) older.Set(key, value);
                else older.Forget(key);
            }
        }
    }

    private FrozenTable<TValue> Pin()
    {
        foreach (var layer in _layers) (layer.Pins, layer.IsPlain) = (layer.Pins + 1, false);
        return new FrozenTable<TValue>(this, [.. _layers], format);
    }

    private bool IsBelowAll(string key) => _lowest is null || string.CompareOrdinal(key, _lowest) < 0;

    private RowLayer<TValue> Newest()
    {
        if (_layers is not [.., { Pins: 0 }]) _layers.Add(new RowLayer<TValue>(format));
        return _layers[^1];
    }

#pragma warning disable RAFT016 // Where the rows begin is only remembered, and changes no answer.
    private IEnumerable<MergedRow<TValue>> Rows(KeyRange range)
    {
        if (_lowest is null) yield break;
        var isFromStart = string.CompareOrdinal(range.First, _lowest) <= 0;
        if (isFromStart) range = range with { First = _lowest };
        if (range.IsEmpty) yield break;
        var findsLowest = isFromStart && !range.IsDescending;
        var stored = tables.Store is { } store ? RowMerge.Scan(store, number, range, isBulk: false) : null;
        foreach (var row in RowMerge.Of(_layers, stored, range))
        {
            if (!row.Exists) continue;
            if (findsLowest) (_lowest, findsLowest) = (row.Key, false);
            yield return row;
        }

        if (findsLowest) _lowest = range.End;
    }
#pragma warning restore RAFT016
}
