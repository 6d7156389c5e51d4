namespace Raft.Actors.Tables;

/// <summary>
/// Rows that were read from the store and have not changed since: the last one, because a command mostly reads its row several
/// times, and the large ones, which take long to copy. The store's own cache serves the others.
/// </summary>
/// <typeparam name="TValue">The type of the values.</typeparam>
internal sealed class ReadRows<TValue>
    where TValue : struct
{
    private const int LargeBytes = 16 * 1024;

    private readonly Dictionary<string, TValue> _large = new(StringComparer.Ordinal);
    private long _largeBytes;
    private (string? Key, TValue? Value) _last;

    /// <summary>Finds what is known of a key; its value is null if the store has none.</summary>
    public bool TryGet(string key, out TValue? value)
    {
        value = _last.Value;
        if (key == _last.Key) return true;
        if (_large.Count == 0 || !_large.TryGetValue(key, out var large)) return false;
        value = large;
        return true;
    }

    public void Add(string key, TValue? value, int bytes, long maxBytes)
    {
        _last = (key, value);
        if (bytes < LargeBytes) return;
        if (_largeBytes + bytes > maxBytes) ForgetLarge();
        _large[key] = value!.Value;
        _largeBytes += bytes;
    }

    public void Forget(string key)
    {
        if (key == _last.Key) _last = default;
        if (_large.Count > 0) _large.Remove(key);
    }

    public void Clear()
    {
        _last = default;
        ForgetLarge();
    }

    private void ForgetLarge()
    {
        _large.Clear();
        _largeBytes = 0;
    }
}
