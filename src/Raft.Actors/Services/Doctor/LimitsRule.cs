using Raft.Actors.Configuration;
using Raft.Actors.Formatting;
using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>Warns of limits that are nearly full, and reports those that refuse work as problems.</summary>
internal static class LimitsRule
{
    /// <summary>
    /// Replicas report the same use, so each limit appears once. Where only a follower is at its limit, the leader still accepts
    /// the work. <see cref="AlarmRule"/> reports an exceeded quota.
    /// </summary>
    public static IEnumerable<Finding> CheckNodes(ClusterFacts facts)
    {
        var leader = facts.Leader?.NodeId;
        var reports =
            from node in facts.Nodes.Select(view => view.Status).OfType<NodeStatus>()
            where facts.TakesPart(node.NodeId) && !node.IsRemoved
            from limit in node.Limits
            where limit.Name != LimitNames.StateBytes || limit.Used <= limit.Max
            orderby node.NodeId == leader descending, limit.Share descending
            select (node.NodeId, Limit: limit);
        return reports.DistinctBy(one => one.Limit.Name)
            .Select(one => Of(one.NodeId, one.Limit, facts.Names, refuses: one.NodeId == leader));
    }

    public static IEnumerable<Finding> CheckProcesses(ClusterFacts facts)
    {
        var reported = (facts.SeenFrom is { } self ? facts.DiagnosticsOf(self)?.Limits : null) ?? [];
        var own = facts.OwnLimits.ExceptBy(reported.Select(limit => limit.Name), limit => limit.Name);
        return facts.Diagnostics.SelectMany(node => node.Limits, (node, limit) => Of(node.NodeId, limit, facts.Names))
            .Concat(own.Select(limit => Of(node: null, limit, facts.Names)));
    }

    private static Finding Of(NodeId? node, LimitUse limit, SettingNames names, bool refuses = true)
    {
        var (things, refused, advice) = LimitTexts.Of(limit.Name, names);
        var isFull = refuses && refused is not null && limit.Used >= limit.Max;
        Func<long, string> amount = limit.Name.Contains("bytes", StringComparison.Ordinal) ? Readable.Bytes : Readable.Grouped;
        return new Topic("limits").About(node).Report(
            isFull ? Severity.Problem : Severity.Warning,
            $"{node?.Value ?? "This process"} has {amount(limit.Used)} {things}, and the limit is {amount(limit.Max)}."
            + (refused is null ? "" : isFull ? $" It refuses {refused}." : $" At the limit, {refused} are refused."),
            advice);
    }
}
