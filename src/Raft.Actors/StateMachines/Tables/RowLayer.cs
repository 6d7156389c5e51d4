namespace Raft.Actors.Tables;

/// <summary>
/// Rows of a table in memory, which hide those with the same keys in older layers and in the store. A layer does not change while
/// it is pinned, so any thread may then read it.
/// </summary>
/// <typeparam name="TValue">The type of the values.</typeparam>
internal sealed class RowLayer<TValue>(RowFormat<TValue> format)
    where TValue : struct
{
    /// <summary>The value of a deleted row is null.</summary>
    public OrderedMap<TValue?> Rows { get; } = new();

    /// <summary>About the memory of the rows.</summary>
    public long Bytes { get; private set; }

    /// <summary>The number of captures and commits that read the layer.</summary>
    public int Pins { get; set; }

    /// <summary>Whether no row of it has replaced another one here, and no commit can have written one.</summary>
    public bool IsPlain { get; set; } = true;

    public void Set(string key, TValue? value)
    {
        var replaces = Rows.Set(key, value, out var former);
        Bytes += format.MemoryOf(key, value) - (replaces ? format.MemoryOf(key, former) : 0);
        IsPlain &= !replaces;
    }

    /// <summary>Forgets a row that hides no other.</summary>
    public void Forget(string key)
    {
        if (!Rows.TryGetValue(ref key, out var former)) return;
        Rows.Remove(key);
        Bytes -= format.MemoryOf(key, former);
    }
}
