using Raft.Actors.Protocol;

namespace Raft.Actors.Replication;

/// <summary>
/// The read leases that a leader has granted. They are not a part of <see cref="Progress"/>, which ends when a follower changes
/// its journal or is removed, whereas the process that holds the lease may read on. Pure.
/// </summary>
internal sealed class LeaseHolders
{
    /// <summary>Many times the members of a group. Only a node that restarts or has clones has several entries.</summary>
    private const int MaxHolders = 256;

    private readonly List<LeaseHolder> _all = [];

    /// <summary>An entry outlasts its lease, so that the next lease begins with the holder's last receipt.</summary>
    public IReadOnlyList<LeaseHolder> All => _all;

    /// <summary>The end of the last lease that was not given up.</summary>
    public TimeSpan Until
    {
        get
        {
            var until = TimeSpan.MinValue;
            foreach (var holder in _all)
            {
                if (holder.Holds(until)) until = holder.Until;
            }

            return until;
        }
    }

    public LeaseHolder? Find(NodeId node, long number)
    {
        foreach (var holder in _all)
        {
            if (holder.Node == node && holder.Number == number) return holder;
        }

        return null;
    }

    /// <returns>Null if there is no room.</returns>
    public LeaseHolder? FindOrAdd(NodeId node, long number, TimeSpan now)
    {
        if (Find(node, number) is { } known) return known;
        var isFull = _all.Count == MaxHolders;
        _all.RemoveAll(holder => now >= holder.Until && (isFull || holder.Node == node));
        if (_all.Count == MaxHolders) return null;
        _all.Add(new LeaseHolder(node, number));
        return _all[^1];
    }
}

/// <summary>A follower that asks for read leases with one number, until it restarts or gives them up.</summary>
internal sealed class LeaseHolder(NodeId node, long number)
{
    public NodeId Node => node;

    public long Number => number;

    /// <summary>The end of its newest lease, on the leader's clock.</summary>
    public TimeSpan Until { get; set; } = TimeSpan.MinValue;

    /// <inheritdoc cref="LeaseReceipt.Received"/>
    public LogIndex Received { get; set; }

    public bool HasGivenUp => Received == LogIndex.Limit;

    /// <summary>The oldest commit that waits for its receipt, and since when; null if none does.</summary>
    public (LogIndex Index, TimeSpan Since)? Delays { get; set; }

    public bool Holds(TimeSpan now) => now < Until && !HasGivenUp;
}
