using Raft.Actors.Execution;
using Raft.Actors.Protocol;

namespace Raft.Actors.Applying;

/// <summary>
/// Keeps a group to <c>raft.max-leases</c>. As with the quota only the leader asks, before it appends, so replicas with other
/// limits stay the same.
/// </summary>
internal sealed class LeaseLimit(LeadingCapability machine, int limit)
{
    public IEnumerable<LimitUse> ReadLimits() => [new(LimitNames.Leases, machine.Counts.Leases, limit), machine.Counts.MostKeys];

    /// <returns>Why a proposal is refused, as sentences; null if it is not.</returns>
    public string? Refusal(Proposal proposal) =>
        machine.Counts.Leases >= limit && proposal.Kind == EntryKind.Command && machine.GrantsLease(proposal.Command)
            ? $"The group has reached its limit of {limit} leases. Revoke unused ones, or raise raft.max-leases."
            : null;
}
