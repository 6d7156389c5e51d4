using Raft.Actors.Protocol;

namespace Raft.Actors.Telemetry;

/// <summary>How many leases and locks a state machine has. Any thread reads them, and may see a part of a command.</summary>
internal interface ILeaseCounts
{
    /// <summary>The leases.</summary>
    int Leases { get; }

    /// <summary>The keys of the lease that has the most.</summary>
    LimitUse MostKeys { get; }

    /// <summary>The locks that are held.</summary>
    int Locks { get; }

    /// <summary>The contenders behind their holders.</summary>
    int Waiters { get; }

    /// <summary>The expiries that this instance has applied.</summary>
    long Expired { get; }
}
