using Raft.Actors.Protocol;
using Raft.Actors.Serialization.Proto;

namespace Raft.Actors.Serialization;

/// <summary>Messages about leadership: pre-votes, transfers and ReadIndex requests.</summary>
internal static partial class RaftCodec
{
    private static RequestPreVoteRpc ToProto(RequestPreVote m) => new()
    {
        Rpc = Header(m),
        Attempt = m.Attempt,
        LastLogIndex = m.LastLogIndex.Value,
        LastLogTerm = m.LastLogTerm.Value,
    };

    private static RequestPreVote FromProto(RequestPreVoteRpc p, Sender s) =>
        new(s.Cluster, s.From, s.Term, p.Attempt, new LogIndex(p.LastLogIndex), new Term(p.LastLogTerm));

    private static PreVoteGrantedRpc ToProto(PreVoteGranted m) => new() { Rpc = Header(m), Attempt = m.Attempt };

    private static PreVoteGranted FromProto(PreVoteGrantedRpc p, Sender s) => new(s.Cluster, s.From, s.Term, p.Attempt);

    private static PreVoteDeniedRpc ToProto(PreVoteDenied m) =>
        new() { Rpc = Header(m), Attempt = m.Attempt, Reason = (int)m.Reason };

    private static PreVoteDenied FromProto(PreVoteDeniedRpc p, Sender s) =>
        new(s.Cluster, s.From, s.Term, p.Attempt, (VoteDenial)p.Reason);

    private static TimeoutNowRpc ToProto(TimeoutNow m) => new() { Rpc = Header(m) };

    private static TimeoutNow FromProto(TimeoutNowRpc p, Sender s) => new(s.Cluster, s.From, s.Term);

    private static RequestReadIndexRpc ToProto(RequestReadIndex m) =>
        new() { Rpc = Header(m), ReadId = m.ReadId, Holder = m.Holder };

    private static RequestReadIndex FromProto(RequestReadIndexRpc p, Sender s) =>
        new(s.Cluster, s.From, s.Term, p.ReadId) { Holder = p.Holder };

    private static ReadIndexGrantedRpc ToProto(ReadIndexGranted m) =>
        new() { Rpc = Header(m), ReadId = m.ReadId, Index = m.Index.Value, LeaseTicks = m.Lease.Ticks };

    private static ReadIndexGranted FromProto(ReadIndexGrantedRpc p, Sender s) =>
        new(s.Cluster, s.From, s.Term, p.ReadId, new LogIndex(p.Index)) { Lease = new TimeSpan(p.LeaseTicks) };

    private static LeaseReceiptRpc ToProto(LeaseReceipt m) =>
        new() { Rpc = Header(m), Holder = m.Holder, Received = m.Received.Value };

    private static LeaseReceipt FromProto(LeaseReceiptRpc p, Sender s) =>
        new(s.Cluster, s.From, s.Term, p.Holder, new LogIndex(p.Received));

    private static RevokeLeaseRpc ToProto(RevokeLease m) => new() { Rpc = Header(m), Holder = m.Holder };

    private static RevokeLease FromProto(RevokeLeaseRpc p, Sender s) => new(s.Cluster, s.From, s.Term, p.Holder);

    private static TransferLeadershipMessage ToProto(TransferLeadership m)
    {
        var proto = new TransferLeadershipMessage();
        if (m.Target is { } target) proto.Target = target.Value;
        if (m.Cluster is { } cluster) proto.Cluster = cluster.Value;
        return proto;
    }

    private static TransferLeadership FromProto(TransferLeadershipMessage p) =>
        new(p.HasTarget ? new NodeId(p.Target) : null) { Cluster = ClusterOf(p.HasCluster, p.Cluster) };

    private static LeadershipTransferredMessage ToProto(LeadershipTransferred m) =>
        new() { From = m.From.Value, Target = m.Target.Value, Term = m.Term.Value };

    private static LeadershipTransferred FromProto(LeadershipTransferredMessage p) =>
        new(new NodeId(p.From), new NodeId(p.Target), new Term(p.Term));

    private static TransferRefusedMessage ToProto(TransferRefused m) =>
        new() { Refusal = (int)m.Refusal, Reason = m.Reason };

    private static TransferRefused FromProto(TransferRefusedMessage p) => new((TransferRefusal)p.Refusal, p.Reason);
}
