using System.Globalization;

namespace Raft.Actors.StateMachines.KeyValue.Keys;

/// <summary>
/// The contenders of each lock, oldest first. A contender is a key <c>name/lock-ID</c>, with its lease's id in hexadecimal,
/// that is attached to this lease. Ids are small numbers, so without <c>lock-</c> the lock <c>orders</c> would replace keys such
/// as <c>orders/17</c>. This is only an index of the keys, and in no snapshot.
/// </summary>
internal sealed class LockQueues
{
    /// <summary>The most bytes that a contender's key has besides the name.</summary>
    public const int SuffixBytes = 22;

    private readonly OrderedMap<Queue> _queues = new();

    /// <summary>Is called with the name and the lease of each contender that comes, changes or goes.</summary>
    public Action<string, long>? Changed { get; set; }

    /// <summary>The locks that are held.</summary>
    public int Count => _queues.Count;

    /// <summary>The contenders behind their holders.</summary>
    public int Waiters { get; private set; }

    public static string KeyOf(string name, long lease) => string.Create(CultureInfo.InvariantCulture, $"{name}/lock-{lease:x}");

    public static string NameOf(string key) => key[..key.LastIndexOf('/')];

    /// <summary>The lease that holds a lock; 0 if it is free.</summary>
    public long HolderOf(string name) => Find(name)?.Min.Lease ?? 0;

    public int CountOf(string name) => Find(name)?.Count ?? 0;

    /// <summary>The leases in the queue of a lock, oldest first.</summary>
    public IEnumerable<long> LeasesOf(string name) => Find(name)?.Select(place => place.Lease) ?? [];

    /// <summary>The names with a prefix after a name, in order.</summary>
    public IEnumerable<string> Names(string prefix, string after) => KeySpace.Select(_queues.KeysFrom, prefix, after);

    public void Add(string key, StoredKey value)
    {
        if (LockOf(key, value) is not { } name) return;
        if (Find(name) is not { } places) _queues.Set(name, new Queue(places = []));
        else Waiters++;
        places.Add(PlaceOf(value));
        Changed?.Invoke(name, value.Lease);
    }

    public void Remove(string key, StoredKey value)
    {
        if (LockOf(key, value) is not { } name || Find(name) is not { } places) return;
        places.Remove(PlaceOf(value));
        if (places.Count == 0) _queues.Remove(name);
        else Waiters--;
        Changed?.Invoke(name, value.Lease);
    }

    public void Clear()
    {
        _queues.Clear();
        Waiters = 0;
    }

    private static (long Token, long Lease) PlaceOf(StoredKey value) => (value.CreateRevision, value.Lease);

    private static string? LockOf(string key, StoredKey value) =>
        key.LastIndexOf('/') is > 0 and var slash && key.AsSpan(slash).SequenceEqual(KeyOf("", value.Lease))
            ? key[..slash]
            : null;

    private SortedSet<(long Token, long Lease)>? Find(string name) =>
        _queues.TryGetValue(ref name, out var queue) ? queue.Places : null;

    private readonly record struct Queue(SortedSet<(long Token, long Lease)> Places);
}
