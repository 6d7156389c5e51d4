using System.Globalization;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Actors.Tables;

namespace Raft.Actors.StateMachines.KeyValue.Keys;

/// <summary>The keys of the store, and what is derived from them: their size, the keys of each lease, and the locks.</summary>
internal sealed class KeySpace(StateTables tables)
{
    /// <summary>About the memory of a key besides its characters and its value, so that empty values count, too.</summary>
    private const int KeyOverhead = 128;

    private static readonly RowFormat<StoredKey> Format = new(
        static (row, key, value) => SnapshotRecords.Write(row, value.ToItem(key)),
        static row => StoredKey.Of(SnapshotRecords.Read(Item.Parser, row)),
        static value => value.Bytes.Length);

    private readonly StoredMap<StoredKey> _values = tables.Add(StoreTables.Keys, Format);

    /// <summary>By lease and key.</summary>
    private readonly StoredMap<bool> _attached = tables.Add(StoreTables.KeysOfLeases, RowFormats.None);
    private readonly StoredMap<long> _counts = tables.Add(StoreTables.KeyCountsOfLeases, RowFormats.Number);

    public long Bytes { get; private set; }

    public LockQueues Queues { get; } = new(tables);

    public LargestUse<long> MostAttached { get; } = new(LimitNames.KeysOfLease, KeyValueStore.MaxDeletedKeys);

    /// <summary>The leases that have lost their last key during the current command, if only for a moment.</summary>
    public Queue<long> Vacated { get; } = new();

    public StoredKey Find(string key) => _values.Find(key).GetValueOrDefault();

    /// <summary>The keys with a prefix after a key, in order. No key may be changed meanwhile.</summary>
    public IEnumerable<(string Key, StoredKey Value)> WithPrefix(string prefix, string after = "") =>
        _values.In(KeyRange.WithPrefix(prefix).After(after));

    public int CountOf(long lease) => (int)(_counts.Find(RowKey.Of(lease)) ?? 0);

    /// <summary>The keys of a lease after a key, in order. None may be added or removed meanwhile.</summary>
    public IEnumerable<string> AttachedTo(long lease, string after = "") =>
        _attached.KeysIn(KeyRange.WithPrefix(RowKey.Of(lease)).After(RowKey.Of(lease) + after))
            .Select(static key => key[RowKey.NumberLength..]);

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

    public IStateCapture Capture() => _values.Capture();

    public void Restore(Item item) => Replace(item.Key, current: default, StoredKey.Of(item));

    public void Summarize(Totals totals)
    {
        totals["key bytes"] = Bytes;
        foreach (var (lease, keys) in MostAttached.Large) totals[$"keys of {lease:x}"] = keys;
        Queues.Summarize(totals);
    }

    public void Resume(Totals totals)
    {
        Bytes = totals["key bytes"];
        MostAttached.Clear();
        foreach (var (lease, keys) in totals.Under("keys of "))
            MostAttached.OnChanged(long.Parse(lease, NumberStyles.HexNumber, CultureInfo.InvariantCulture), before: 0, keys);
        Queues.Resume(totals);
    }

    private static int BytesOf(string key, StoredKey value) =>
        value.Exists ? key.Length + value.Bytes.Length + (value.Lease == 0 ? KeyOverhead : 2 * KeyOverhead) : 0;

    private void Attach(string key, StoredKey value)
    {
        _attached.Set(RowKey.Of(value.Lease) + key, true);
        Count(value.Lease, 1);
        Queues.Add(key, value);
    }

    private void Detach(string key, StoredKey value)
    {
        _attached.Remove(RowKey.Of(value.Lease) + key);
        var left = Count(value.Lease, -1);
        Queues.Remove(key, value);
        if (left == 0) Vacated.Enqueue(value.Lease);
    }

    private long Count(long lease, int change)
    {
        var count = _counts.Add(RowKey.Of(lease), change);
        MostAttached.OnChanged(lease, count - change, count);
        return count;
    }
}
