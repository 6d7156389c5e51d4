namespace Raft.ReplicatedActors.Collections;

/// <summary>
/// Follows the elements that a collection has handed out and let go of. Those that the program still has keep their identity, and
/// count towards its memory.
/// </summary>
internal sealed class PassedElements
{
    private const int MinSweep = 4096;

    private readonly Dictionary<string, (WeakReference Value, long Bytes)> _all = new(StringComparer.Ordinal);
    private int _sweepAt = MinSweep;

    /// <summary>Returns the object of an element if the program still has it.</summary>
    public object? Take(string key, IRowScope scope)
    {
        if (!_all.Remove(key, out var passed)) return null;
        scope.TryKeep(-passed.Bytes);
        return passed.Value.Target;
    }

    /// <param name="key">The element's sort key.</param>
    /// <param name="value">Its object.</param>
    /// <param name="bytes">What the scope has counted for it.</param>
    /// <param name="scope">The scope.</param>
    public void Add(string key, object? value, long bytes, IRowScope scope)
    {
        _all[key] = (new WeakReference(value), bytes);
        if (_all.Count >= _sweepAt) Sweep(scope);
    }

    /// <summary>Counts an element. Before a lack of room fails the handler, the collector shows what it really has.</summary>
    public void Keep(long bytes, IRowScope scope)
    {
        if (scope.TryKeep(bytes)) return;
        if (_all.Count > 0) GC.Collect();
        Sweep(scope);
        if (!scope.TryKeep(bytes)) throw scope.NoRoom();
    }

    private void Sweep(IRowScope scope)
    {
        foreach (var (key, passed) in _all)
        {
            if (!passed.Value.IsAlive) Take(key, scope);
        }

        _sweepAt = Math.Max(MinSweep, 2 * _all.Count);
    }
}
