using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization.Proto;

namespace Raft.Actors.Serialization;

/// <summary>Messages and events of the bootstrap negotiation.</summary>
internal static partial class RaftCodec
{
    private static BootstrapPresenceMessage ToProto(BootstrapPresence m) => new()
    {
        From = ToProto(m.From),
        Expect = m.Expect,
        Joins = m.Joins,
        IsAbandoned = m.IsAbandoned,
        OtherData = (int)m.OtherData,
    };

    private static BootstrapPresence FromProto(BootstrapPresenceMessage p) =>
        new(Incarnation(p.From), p.Expect) { Joins = p.Joins, IsAbandoned = p.IsAbandoned, OtherData = (OtherData)p.OtherData };

    private static ProposeBootstrapMessage ToProto(ProposeBootstrap m) => new() { Plan = ToProto(m.Plan) };

    private static ProposeBootstrap FromProto(ProposeBootstrapMessage p) => new(PlanOf(p.Plan));

    private static BootstrapPromiseMessage ToProto(BootstrapPromise m) =>
        new() { Plan = ToProto(m.Plan), From = ToProto(m.From) };

    private static BootstrapPromise FromProto(BootstrapPromiseMessage p) => new(PlanOf(p.Plan), Incarnation(p.From));

    private static BootstrapDroppedMessage ToProto(BootstrapDropped m) => new() { Cluster = m.Cluster.Value };

    private static BootstrapDropped FromProto(BootstrapDroppedMessage p) => new(new ClusterId(p.Cluster));

    private static ClusterExistsMessage ToProto(ClusterExists m) => new()
    {
        Cluster = m.Cluster.Value,
        From = m.From.Value,
        Members = ToProto(m.Members),
        IsFromLeader = m.IsFromLeader,
        NameTakenAt = m.NameTakenAt,
        RecoveryNumber = m.RecoveryNumber,
        Voters = { m.Voters.Select(voter => voter.Value) },
        Incarnations = { m.Incarnations.Select(ToProto) },
        Addresses = { m.Addresses.Select(one => new Member { NodeId = one.Node.Value, Address = one.Address }) },
    };

    private static ClusterExists FromProto(ClusterExistsMessage p) =>
        new(new ClusterId(p.Cluster), new NodeId(p.From), Map(p.Voters, v => new NodeId(v)))
        {
            Incarnations = Map(p.Incarnations, Incarnation),
            Members = FromProto(p.Members),
            Addresses = Map(p.Addresses, one => new MemberAddress(new NodeId(one.NodeId), one.Address)),
            IsFromLeader = p.IsFromLeader,
            NameTakenAt = p.NameTakenAt,
            RecoveryNumber = p.RecoveryNumber,
        };

    private static JournalBegunEvent ToProto(JournalBegun e) =>
        new() { Group = e.Group.Value, Self = ToProto(e.Self), IsSuccessor = e.IsSuccessor, IsLeftOut = e.IsLeftOut };

    private static JournalBegun FromProto(JournalBegunEvent p) =>
        new(new GroupId(p.Group), Incarnation(p.Self), p.IsSuccessor) { IsLeftOut = p.IsLeftOut };

    private static BootstrapPromisedEvent ToProto(BootstrapPromised e) => new() { Plan = ToProto(e.Plan) };

    private static BootstrapPromised FromProto(BootstrapPromisedEvent p) => new(PlanOf(p.Plan));

    private static BootstrapWithdrawnEvent ToProto(BootstrapWithdrawn e) => new() { Cluster = e.Cluster.Value };

    private static BootstrapWithdrawn FromProto(BootstrapWithdrawnEvent p) => new(new ClusterId(p.Cluster));

    private static Plan ToProto(BootstrapPlan plan) =>
        new() { Cluster = plan.Cluster.Value, Participants = { plan.Participants.Select(ToProto) } };

    private static BootstrapPlan PlanOf(Plan? p) => p is not { Participants.Count: > 0 }
        ? throw new FormatException("A plan is missing or has no participants.")
        : new BootstrapPlan(new ClusterId(p.Cluster), Map(p.Participants, Incarnation));
}
