using Raft.Actors.Clients;
using Raft.Coordination;

namespace Raft.Actors.Lease.Tests.Holding;

/// <summary>What the store promises of leases and locks, and no more: a lease ends exactly when its time is up.</summary>
internal sealed class ModelStore(TimeProvider time)
{
    private readonly Dictionary<long, (TimeSpan TimeToLive, DateTimeOffset End)> _leases = [];
    private readonly List<(string Name, LockContender Contender)> _places = [];
    private long _index;

    /// <summary>The places in all queues, oldest first. A test changes them as an operator or a restore would.</summary>
    public List<(string Name, LockContender Contender)> Places
    {
        get
        {
            _places.RemoveAll(place => !IsAlive(place.Contender.Lease));
            return _places;
        }
    }

    public long Grant(TimeSpan timeToLive)
    {
        _leases[++_index] = (timeToLive, time.GetUtcNow() + timeToLive);
        return _index;
    }

    public TimeSpan? KeepAlive(long lease)
    {
        if (!IsAlive(lease)) return null;
        var timeToLive = _leases[lease].TimeToLive;
        _leases[lease] = (timeToLive, time.GetUtcNow() + timeToLive);
        return timeToLive;
    }

    public bool Revoke(long lease) => _leases.Remove(lease);

    public LockState Enqueue(string name, long lease, ReadOnlyMemory<byte> value)
    {
        if (IsAlive(lease) && StateOf(name, lease).Status == LockStatus.Absent)
            Places.Add((name, new LockContender(LockClient.KeyOf(name, lease), lease, ++_index, value, _index)));
        return StateOf(name, lease);
    }

    public LockState StateOf(string name, long lease)
    {
        var queue = Places.Where(place => place.Name == name).Select(place => place.Contender).ToList();
        var own = queue.Find(contender => contender.Lease == lease);
        var status = own is null ? LockStatus.Absent : own == queue[0] ? LockStatus.Held : LockStatus.Waiting;
        return new LockState(status, own?.FencingToken ?? 0, queue.FirstOrDefault());
    }

    /// <param name="key">The key.</param>
    /// <param name="revision">The revision that it must have; 0 for any.</param>
    public int Delete(string key, long revision) =>
        Places.RemoveAll(place => place.Contender.Key == key && (revision == 0 || place.Contender.Revision == revision));

    /// <summary>Begins again without data.</summary>
    public void Wipe()
    {
        _leases.Clear();
        _index = 0;
        _places.Clear();
    }

    private bool IsAlive(long lease) => _leases.TryGetValue(lease, out var state) && state.End > time.GetUtcNow();
}
