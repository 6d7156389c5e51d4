using System.Runtime.CompilerServices;
using Akka.Actor;
using Raft.Actors.Compatibility;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>Fills a directory with the addresses that Akka.Cluster reports.</summary>
[Obsolete("Use WithRaft after WithClustering.", DiagnosticId = Former.Warning)]
public static class ClusterDirectory
{
    public static NodeDirectory Start(ActorSystem system, IEnumerable<RaftMember> known) =>
        Groups.ClusterDirectory.Start(system, known);

    [OverloadResolutionPriority(-1)]
    public static NodeDirectory Start(ActorSystem system, IEnumerable<Member> known) =>
        Start(system, known.Select(member => (RaftMember)member));

    public static string RoleOf(NodeId node) => Groups.ClusterDirectory.RoleOf(node);

    public static NodeId? NodeOf(global::Akka.Cluster.Member member) => Groups.ClusterDirectory.NodeOf(member);
}
