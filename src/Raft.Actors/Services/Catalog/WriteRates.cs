using Raft.Actors.Protocol;

namespace Raft.Actors.Catalog;

/// <summary>
/// Measures how many commands each group commits per second, by the growth of its commit index. A new measurement counts as much
/// as all earlier ones together, so that a short burst moves no leadership.
/// </summary>
internal sealed class WriteRates
{
    private Dictionary<GroupId, (LogIndex Commit, TimeSpan At, double Rate)> _seen = [];

    /// <summary>Describes the groups for the balance of leaderships.</summary>
    /// <param name="statuses">The status of one node of each group; null if it is unavailable.</param>
    /// <param name="now">When the nodes were asked.</param>
    public LedGroup[] Measure(IReadOnlyCollection<NodeStatus?> statuses, TimeSpan now)
    {
        _seen = statuses.OfType<NodeStatus>().ToDictionary(
            status => status.GroupId, status => (status.CommitIndex, now, RateOf(status, now)));
        return [.. statuses.Select(Describe)];
    }

    /// <summary>The index of a blank node jumps when it joins a restored cluster. Those are no writes.</summary>
    private double RateOf(NodeStatus status, TimeSpan now) =>
        _seen.TryGetValue(status.GroupId, out var last) && now > last.At && status.CommitIndex - last.Commit < int.MaxValue
            ? (last.Rate + ((status.CommitIndex.Value - last.Commit.Value) / (now - last.At).TotalSeconds)) / 2
            : 0;

    private LedGroup Describe(NodeStatus? status) => status is null
        ? new LedGroup(default, Leader: null, Members: [])
        : new LedGroup(
            status.GroupId,
            status.LeaderId,
            [.. status.Members.Select(member => member.NodeId)],
            _seen[status.GroupId].Rate,
            status.IsChangingMembers);
}
