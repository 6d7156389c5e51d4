using Raft.Actors.Compatibility;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>Conclusions from the views of all nodes.</summary>
[Obsolete("Use Raft.Actors.Monitoring.ClusterView.", DiagnosticId = Former.Warning)]
public static class Sights
{
    public static NodeStatus? Leader(IReadOnlyCollection<NodeView> seen) => ClusterView.FindLeader(seen);

    public static string WhyNobodyLeads(IReadOnlyCollection<NodeView> seen) => ClusterView.DescribeMissingLeader(seen);
}

/// <summary>Whether a node should get requests.</summary>
[Obsolete("Use the health check with the tag ready.", DiagnosticId = Former.Warning)]
public static class Readiness
{
    public static bool IsReady(NodeStatus status) => Monitoring.Readiness.IsReady(status);

    public static IReadOnlyList<string> Reasons(NodeStatus status, IReadOnlyList<NodeView> seen) =>
        Monitoring.Readiness.Reasons(status, seen);
}
