using Raft.Actors.Protocol;
using Raft.Actors.Serialization.Proto;

namespace Raft.Actors.Serialization;

/// <summary>Messages about changes of the members.</summary>
internal static partial class RaftCodec
{
    private static Members? ToProto(ClusterConfiguration? members) => members is null ? null : MembersCodec.ToProto(members);

    private static ClusterConfiguration? FromProto(Members? p) => p is null ? null : MembersCodec.FromProto(p);

    private static ChangeMembersMessage ToProto(ChangeMembers m)
    {
        var proto = new ChangeMembersMessage
        {
            Kind = (int)m.Change.Kind,
            Node = m.Change.Node.Value,
            IsForced = m.Change.IsForced,
        };
        if (m.Change.Replaced is { } replaced) proto.Replaced = replaced.Value;
        if (m.Change.IfVoters is { } voters) proto.IfVoters = voters;
        if (m.Cluster is { } cluster) proto.Cluster = cluster.Value;
        return proto;
    }

    private static ChangeMembers FromProto(ChangeMembersMessage p) =>
        new(new MembersChange((MembersChangeKind)p.Kind, new NodeId(p.Node))
        {
            Replaced = p.HasReplaced ? new NodeId(p.Replaced) : null,
            IsForced = p.IsForced,
            IfVoters = p.HasIfVoters ? p.IfVoters : null,
        })
        {
            Cluster = ClusterOf(p.HasCluster, p.Cluster),
        };

    private static MembersRefusedMessage ToProto(MembersRefused m) => new() { Refusal = (int)m.Refusal, Reason = m.Reason };

    private static MembersRefused FromProto(MembersRefusedMessage p) => new((MembersRefusal)p.Refusal, p.Reason);

    private static Learner ToProto(LearnerStatus m)
    {
        var proto = new Learner { NodeId = m.NodeId.Value, Address = m.Address, WillVote = m.WillVote };
        if (m.Replaces is { } replaced) proto.Replaces = replaced.Value;
        if (m.IsReached is { } isReached) proto.IsReached = isReached;
        if (m.CaughtUpPercent is { } percent) proto.CaughtUpPercent = percent;
        return proto;
    }

    private static LearnerStatus FromProto(Learner p) => new(new NodeId(p.NodeId), p.Address)
    {
        WillVote = p.WillVote,
        Replaces = p.HasReplaces ? new NodeId(p.Replaces) : null,
        IsReached = p.HasIsReached ? p.IsReached : null,
        CaughtUpPercent = p.HasCaughtUpPercent ? p.CaughtUpPercent : null,
    };
}
