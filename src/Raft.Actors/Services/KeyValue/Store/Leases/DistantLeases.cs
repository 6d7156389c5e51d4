using Raft.Actors.Tables;

namespace Raft.Actors.StateMachines.KeyValue.Leases;

/// <summary>
/// The implicit leases that a leader does not keep in memory, because there are many and their ends are not near. They are
/// closed, so the table knows all about them.
/// </summary>
internal sealed class DistantLeases(ImplicitLeases index)
{
    /// <summary>A leader keeps so many leases in memory, whenever they end; and it reads so many in one turn.</summary>
    public const int Few = 4096;

    /// <summary>The leases up to this position have been read.</summary>
    private string _read = "";

    /// <summary>The log time before which none of them ends; null if there are none.</summary>
    public TimeSpan? FirstEnd { get; private set; } = index.Count > Few ? TimeSpan.Zero : null;

    /// <summary>Leaves a lease to be read when its end is near, if that is possible.</summary>
    public bool TryAdd(Lease lease)
    {
        if (!lease.IsImplicit || lease.IsOpen) return false;
        var position = ImplicitLeases.PositionOf(lease);
        if (string.CompareOrdinal(position, _read) <= 0) return false;
        if (ImplicitLeases.EndAt(position) is var end && !(FirstEnd <= end)) FirstEnd = end;
        return true;
    }

    /// <summary>Returns the ids of the next leases that may have ended by a log time.</summary>
    public List<long> TakeNear(TimeSpan now)
    {
        var near = new List<long>();
        if (!(FirstEnd <= now)) return near;
        foreach (var position in index.PositionsAfter(_read))
        {
            FirstEnd = ImplicitLeases.EndAt(position);
            if (FirstEnd > now || near.Count == Few) return near;
            near.Add(RowKey.LastNumberIn(_read = position));
        }

        FirstEnd = null;
        return near;
    }
}
