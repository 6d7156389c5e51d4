namespace Raft.Actors.Lease.Holding;

/// <summary>The times of a process's leases.</summary>
/// <param name="TimeToLive">That of its lease in the store.</param>
/// <param name="Interval">The time between two renewals, and between two audits.</param>
/// <param name="Margin">How long before the lease can expire its holders learn of the loss.</param>
/// <param name="OperationTimeout">The time for acquiring or releasing a lock.</param>
internal sealed record LeaseTimes(TimeSpan TimeToLive, TimeSpan Interval, TimeSpan Margin, TimeSpan OperationTimeout);
