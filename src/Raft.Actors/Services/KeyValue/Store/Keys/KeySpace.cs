using System.Buffers;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.StateMachines.KeyValue.Keys;

/// <summary>The keys of the store, and what is derived from them: their size, the keys of each lease, and the locks.</summary>
internal sealed class KeySpace
{
    /// <summary>About the memory of a key besides its characters and its value, so that empty values count, too.</summary>
    private const int KeyOverhead = 128;

    private readonly CapturableMap<StoredKey> _values = new();
    private readonly Dictionary<long, SortedSet<string>> _attached = [];

    public long Bytes { get; private set; }

    public LockQueues Queues { get; } = new();

    public LargestUse<long> MostAttached { get; } = new(LimitNames.KeysOfLease, KeyValueStore.MaxDeletedKeys);

    /// <summary>The leases that have lost their last key during the current command, if only for a moment.</summary>
    public Queue<long> Vacated { get; } = new();

    /// <summary>Returns those of some ordered keys that have a prefix and follow a key.</summary>
    public static IEnumerable<string> Select(Func<string, IEnumerable<string>> keysFrom, string prefix, string after) =>
        keysFrom(string.CompareOrdinal(prefix, after) >= 0 ? prefix : after)
            .TakeWhile(key => key.StartsWith(prefix, StringComparison.Ordinal))
            .Where(key => key != after);

    public StoredKey Find(string key) => _values.TryGetValue(key, out var value) ? value : default;

    /// <summary>The keys with a prefix after a key, in order. No key may be added or removed meanwhile.</summary>
    public IEnumerable<string> WithPrefix(string prefix, string after = "") => Select(_values.KeysFrom, prefix, after);

    public int CountOf(long lease) => _attached.GetValueOrDefault(lease)?.Count ?? 0;

    /// <summary>The keys of a lease after a key, in order. None may be added or removed meanwhile.</summary>
    public IEnumerable<string> AttachedTo(long lease, string after = "") =>
        _attached.TryGetValue(lease, out var keys) && string.CompareOrdinal(after, keys.Max) < 0
            ? keys.GetViewBetween(after, keys.Max).Where(key => key != after)
            : [];

    /// <summary>Puts or deletes a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="current">What <see cref="Find"/> returns for it.</param>
    /// <param name="next">What it is to return.</param>
    public void Replace(string key, StoredKey current, StoredKey next)
    {
        if (next.Exists) _values.Set(key, next);
        else _values.Remove(key);
        Bytes += BytesOf(key, next) - BytesOf(key, current);
        if (current.Lease != 0) Detach(key, current);
        if (next.Lease != 0) Attach(key, next);
    }

    public IStateCapture Capture() => _values.Capture(Write);

    public void Restore(Item item) => Replace(item.Key, current: default, StoredKey.Of(item));

    public void Clear()
    {
        _values.Clear();
        _attached.Clear();
        Queues.Clear();
        MostAttached.Clear();
        Bytes = 0;
    }

    private static int BytesOf(string key, StoredKey value) =>
        value.Exists ? key.Length + value.Bytes.Length + (value.Lease == 0 ? KeyOverhead : 2 * KeyOverhead) : 0;

    private static int Write(IBufferWriter<byte> snapshot, string key, StoredKey value)
    {
        SnapshotRecords.Write(snapshot, value.ToItem(key));
        return key.Length + value.Bytes.Length;
    }

    private void Attach(string key, StoredKey value)
    {
        if (!_attached.TryGetValue(value.Lease, out var keys)) _attached[value.Lease] = keys = new(StringComparer.Ordinal);
        keys.Add(key);
        MostAttached.OnChanged(value.Lease, keys.Count - 1, keys.Count);
        Queues.Add(key, value);
    }

    private void Detach(string key, StoredKey value)
    {
        var keys = _attached[value.Lease];
        keys.Remove(key);
        MostAttached.OnChanged(value.Lease, keys.Count + 1, keys.Count);
        Queues.Remove(key, value);
        if (keys.Count > 0) return;
        _attached.Remove(value.Lease);
        Vacated.Enqueue(value.Lease);
    }
}
