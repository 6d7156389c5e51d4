using System.Globalization;
using Raft.Actors.Tables;

namespace Raft.Actors.StateMachines.KeyValue.Keys;

/// <summary>
/// The contenders of each lock, oldest first. A contender is a key <c>name/lock-ID</c>, with its lease's id in hexadecimal,
/// that is attached to this lease. Ids are small numbers, so without <c>lock-</c> the lock <c>orders</c> would replace keys such
/// as <c>orders/17</c>. This is only an index of the keys, and in no snapshot.
/// </summary>
internal sealed class LockQueues(StateTables tables)
{
    /// <summary>The most bytes that a contender's key has besides the name.</summary>
    public const int SuffixBytes = 22;

    /// <summary>By name, token and lease.</summary>
    private readonly StoredMap<bool> _places = tables.Add(StoreTables.Contenders, RowFormats.None);
    private readonly StoredMap<long> _counts = tables.Add(StoreTables.ContenderCounts, RowFormats.Number);

    /// <summary>Is called with the name and the lease of each contender that comes, changes or goes.</summary>
    public Action<string, long>? Changed { get; set; }

    /// <summary>The locks that are held.</summary>
    public int Count { get; private set; }

    /// <summary>The contenders behind their holders.</summary>
    public int Waiters { get; private set; }

    public static string KeyOf(string name, long lease) => string.Create(CultureInfo.InvariantCulture, $"{name}/lock-{lease:x}");

    public static string NameOf(string key) => key[..key.LastIndexOf('/')];

    /// <summary>The lease that holds a lock; 0 if it is free.</summary>
    public long HolderOf(string name) => CountOf(name) == 0 ? 0 : LeasesOf(name).First();

    public int CountOf(string name) => (int)(_counts.Find(name) ?? 0);

    /// <summary>The leases in the queue of a lock, oldest first.</summary>
    public IEnumerable<long> LeasesOf(string name) =>
        _places.KeysIn(KeyRange.WithPrefix(RowKey.Of(name))).Select(RowKey.LastNumberIn);

    /// <summary>The names with a prefix after a name, in order.</summary>
    public IEnumerable<string> Names(string prefix, string after) => _counts.KeysIn(KeyRange.WithPrefix(prefix).After(after));

    public void Add(string key, StoredKey value)
    {
        if (LockOf(key, value) is not { } name) return;
        if (_counts.Add(name, 1) == 1) Count++;
        else Waiters++;
        _places.Set(PlaceOf(name, value), true);
        Changed?.Invoke(name, value.Lease);
    }

    public void Remove(string key, StoredKey value)
    {
        if (LockOf(key, value) is not { } name) return;
        _places.Remove(PlaceOf(name, value));
        if (_counts.Add(name, -1) == 0) Count--;
        else Waiters--;
        Changed?.Invoke(name, value.Lease);
    }

    public void Summarize(Totals totals) => (totals["locks"], totals["waiters"]) = (Count, Waiters);

    public void Resume(Totals totals) => (Count, Waiters) = ((int)totals["locks"], (int)totals["waiters"]);

    private static string PlaceOf(string name, StoredKey value) =>
        RowKey.Of(name) + RowKey.Of(value.CreateRevision) + RowKey.Of(value.Lease);

    private static string? LockOf(string key, StoredKey value) =>
        key.LastIndexOf('/') is > 0 and var slash && key.AsSpan(slash).SequenceEqual(KeyOf("", value.Lease))
            ? key[..slash]
            : null;
}
