using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Reads;

/// <summary>
/// Linearizable queries that a follower answers itself (dissertation §6.4). A query needs a ReadIndex request that is sent after
/// it arrived, because the answer to an earlier one may be older than the query.
/// </summary>
/// <param name="capacity">Maximum number of queries.</param>
internal sealed class FollowerReads(int capacity)
{
    /// <summary>With so many requests under way, further queries gather and share the next one.</summary>
    public const int MaxRequests = 4;

    private readonly Queue<(LogIndex Index, List<(IActorRef Client, Query Query)> Reads)> _confirmed = new();
    private readonly List<(long ReadId, List<(IActorRef Client, Query Query)> Reads)> _requested = [];
    private List<(IActorRef Client, Query Query)> _waiting = [];
    private int _count;

    /// <summary>The id of the newest ReadIndex request under way; null if there is none.</summary>
    public long? ReadId => _requested is [.., var newest] ? newest.ReadId : null;

    /// <summary>Whether to send a ReadIndex request: queries wait, and there is room for one.</summary>
    public bool IsRequestDue => _waiting.Count > 0 && _requested.Count < MaxRequests;

    /// <returns>False if the limit is reached.</returns>
    public bool TryAdd(IActorRef client, Query query)
    {
        if (_count >= capacity) return false;
        _count++;
        _waiting.Add((client, query));
        return true;
    }

    /// <summary>Starts a request for all waiting queries.</summary>
    public void BeginRequest(long readId)
    {
        _requested.Add((readId, _waiting));
        _waiting = [];
    }

    /// <summary>
    /// Returns how many requests an answer settles: its own and all before it, whose queries are older. 0 if it is to none.
    /// </summary>
    public int SettledBy(long readId)
    {
        for (var i = 0; i < _requested.Count; i++)
        {
            if (_requested[i].ReadId == readId) return i + 1;
        }

        return 0;
    }

    /// <summary>Removes and returns the queries of the oldest requests whose clients can ask the leader.</summary>
    public List<(IActorRef Client, Query Query)> DrainThoseWithAlternative(int requests)
    {
        var drained = new List<(IActorRef Client, Query Query)>();
        foreach (var (_, reads) in _requested.Take(requests))
        {
            drained.AddRange(reads.Where(read => read.Query.HasAlternative));
            _count -= reads.RemoveAll(read => read.Query.HasAlternative);
        }

        return drained;
    }

    /// <summary>The leader answered the oldest requests.</summary>
    public void OnReadIndex(int requests, LogIndex index)
    {
        for (var i = 0; i < requests; i++)
        {
            if (_requested[i].Reads.Count > 0) _confirmed.Enqueue((index, _requested[i].Reads));
        }

        _requested.RemoveRange(0, requests);
    }

    /// <summary>Whether a state machine at this index can answer a query.</summary>
    public bool IsAnswerable(LogIndex index) => _confirmed.TryPeek(out var next) && next.Index <= index;

    /// <summary>Removes and returns the queries that a state machine at this index can answer, grouped by client.</summary>
    public IEnumerable<IGrouping<IActorRef, Query>> DrainAnswerable(LogIndex index)
    {
        var answerable = new List<(IActorRef Client, Query Query)>();
        while (IsAnswerable(index)) answerable.AddRange(_confirmed.Dequeue().Reads);
        _count -= answerable.Count;
        return answerable.GroupBy(read => read.Client, read => read.Query);
    }

    /// <summary>Removes and returns all queries. The message that ends the role may also commit what they waited for.</summary>
    public IReadOnlyList<(IActorRef Client, Query Query)> DrainAll()
    {
        (IActorRef, Query)[] all =
            [.. _confirmed.SelectMany(one => one.Reads), .. _requested.SelectMany(one => one.Reads), .. _waiting];
        _confirmed.Clear();
        _requested.Clear();
        (_waiting, _count) = ([], 0);
        return all;
    }
}
