using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Raft.Actors.Tables;

/// <summary>
/// The current values of rows that were read from the store: the last one, because a command mostly reads its row several times,
/// and those that the <see cref="RowCache"/> has room for.
/// </summary>
/// <typeparam name="TValue">The type of the values.</typeparam>
internal sealed class ReadRows<TValue>(RowCache cache, byte table, RowFormat<TValue> format) : ICachedRows
    where TValue : struct
{
    /// <summary>A row that is deleted stays as null, until its turn to go comes.</summary>
    private readonly Dictionary<string, TValue?> _rows = new(StringComparer.Ordinal);
    private (string? Key, TValue? Value) _last;

    /// <summary>Finds what is known of a key; its value is null if there is no such row.</summary>
    public bool TryGet(string key, out TValue? value)
    {
        value = _last.Value;
        return key == _last.Key || (_rows.Count > 0 && _rows.TryGetValue(key, out value));
    }

#pragma warning disable RAFT016 // A cache changes no answer.
    /// <summary>The store has returned a row that <see cref="TryGet"/> did not find.</summary>
    public void OnRead(string key, TValue? value)
    {
        _last = (key, value);
        if (value is null) return;
        var bytes = format.MemoryOf(key, value);
        if (!cache.Accepts(table, key, bytes)) return;
        _rows.Add(key, value);
        cache.OnAdded(this, key, bytes);
    }
#pragma warning restore RAFT016

    public void OnChanged(string key, TValue? value)
    {
        if (key == _last.Key) _last = default;
        if (_rows.Count == 0) return;
        ref var row = ref CollectionsMarshal.GetValueRefOrNullRef(_rows, key);
        if (Unsafe.IsNullRef(ref row)) return;
        var growth = format.MemoryOf(key, value) - format.MemoryOf(key, row);
        row = value;
        cache.OnGrown(growth);
    }

    public long Evict(string key) => _rows.Remove(key, out var value) ? format.MemoryOf(key, value) : 0;

    /// <summary>The others go with the cache.</summary>
    public void ForgetLast() => _last = default;
}
