namespace Raft.Actors.Configuration;

// The rules between two settings.
public sealed partial class RaftSettings
{
    private void Check(int frameSize)
    {
        Require(
            Members.Count > 0 || BootstrapExpect > 0,
            "raft.members is empty: name every member as NAME=HOST:PORT, or set raft.bootstrap-expect.");
        Require(
            Members.Count == 0 || BootstrapExpect == 0,
            "raft.members and raft.bootstrap-expect are both set: members are either named or found, so remove one of the two.");
        Require(
            BootstrapExpect <= MaxMembers, $"raft.bootstrap-expect is {BootstrapExpect}; at most {MaxMembers} are allowed.");
        Require(
            BootstrapExpect == 0 || ConfiguredClusterId is null,
            "raft.cluster-id can't be set with raft.bootstrap-expect: the nodes generate it.");
        Require(
            BootstrapExpect > 0 || Members.Any(m => m.Id == NodeId),
            $"raft.members does not name this node, {NodeId}: it lists {string.Join(", ", Members)}.");
        Require(Members.Count <= MaxMembers, $"raft.members has {Members.Count} members; at most {MaxMembers} are allowed.");
        Require(
            ElectionTimeoutMin >= 2 * HeartbeatInterval,
            $"raft.election-timeout-min ({Show(ElectionTimeoutMin)}) must be at least twice raft.heartbeat-interval "
            + $"({Show(HeartbeatInterval)}).");
        Require(
            ElectionTimeoutMax > ElectionTimeoutMin,
            $"raft.election-timeout-max ({Show(ElectionTimeoutMax)}) must be above raft.election-timeout-min "
            + $"({Show(ElectionTimeoutMin)}).");
        Require(
            DeadNodeTimeout == TimeSpan.Zero || DeadNodeTimeout >= ElectionTimeoutMax,
            $"raft.dead-node-timeout ({Show(DeadNodeTimeout)}) must be at least raft.election-timeout-max "
            + $"({Show(ElectionTimeoutMax)}), or healthy nodes are removed. Write it with a unit, such as 10m.");
        Require(
            Math.Max(MaxAppendBytes, Client.MaxBatchBytes) <= frameSize - FrameOverhead,
            $"raft.max-append-bytes ({MaxAppendBytes}) and raft.client.max-batch-bytes ({Client.MaxBatchBytes}) must be "
            + $"at least {FrameOverhead} below akka.remote.dot-netty.tcp.maximum-frame-size ({frameSize}).");
        Require(
            MaxCommandBytes <= Math.Min(MaxAppendBytes, Client.MaxBatchBytes) - EntryOverhead,
            $"raft.max-command-bytes ({MaxCommandBytes}) must be at least {EntryOverhead} below raft.max-append-bytes "
            + $"({MaxAppendBytes}) and raft.client.max-batch-bytes ({Client.MaxBatchBytes}).");
        Require(
            MaxPendingBytes >= MaxCommandBytes,
            $"raft.max-pending-bytes ({MaxPendingBytes}) must be at least raft.max-command-bytes ({MaxCommandBytes}).");
        Require(
            MaxPendingBytesOfProcess >= MaxPendingBytes,
            $"raft.max-pending-bytes-of-process ({MaxPendingBytesOfProcess}) must be at least raft.max-pending-bytes "
            + $"({MaxPendingBytes}).");
        Require(
            MaxInflightBytes >= MaxAppendBytes,
            $"raft.max-inflight-bytes ({MaxInflightBytes}) must be at least raft.max-append-bytes ({MaxAppendBytes}).");
        Require(
            !AreLeaseReadsOn || (IsPreVoteOn && IsCheckQuorumOn),
            $"raft.lease-reads is {LeaseReads}, and needs raft.pre-vote and raft.check-quorum to be on too.");
        Require(
            !HasReadLeases || 2 * HeartbeatInterval <= Protocol.ReadLeaseLimit.Longest,
            "raft.lease-reads is all, and needs a raft.heartbeat-interval of at most "
            + $"{Show(Protocol.ReadLeaseLimit.Longest / 2)}, because heartbeats extend the leases.");
        Require(
            RestartBackoffMax >= RestartBackoffMin,
            $"raft.restart-backoff-max ({Show(RestartBackoffMax)}) must not be below raft.restart-backoff-min "
            + $"({Show(RestartBackoffMin)}).");
    }

    private static void Require(bool condition, string message)
    {
        if (!condition) throw new RaftConfigurationException(message);
    }

    private static string Show(TimeSpan time) => $"{time.TotalMilliseconds} ms";
}
