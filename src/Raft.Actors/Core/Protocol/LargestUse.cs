namespace Raft.Actors.Protocol;

/// <summary>
/// Finds the fullest of many things that have the same limit. It skips those below a hundredth of it, so that the usual small
/// ones cost nothing. One thread changes it, and any may read it.
/// </summary>
/// <typeparam name="TKey">Identifies a thing.</typeparam>
internal sealed class LargestUse<TKey>(string name, long max)
    where TKey : notnull
{
    private readonly long _least = max / 100;
    private readonly Lock _lock = new();
    private readonly Dictionary<TKey, long> _large = [];

    /// <summary>The things that are not skipped. Only the thread that changes them may ask.</summary>
    public IEnumerable<KeyValuePair<TKey, long>> Large => _large;

    public LimitUse Read()
    {
        lock (_lock) return new LimitUse(name, _large.Count == 0 ? 0 : _large.Values.Max(), max);
    }

    public void OnChanged(TKey key, long before, long after)
    {
        if (before < _least && after < _least) return;
        lock (_lock)
        {
            if (after < _least) _large.Remove(key);
            else _large[key] = after;
        }
    }

    public void Clear()
    {
        lock (_lock) _large.Clear();
    }
}
