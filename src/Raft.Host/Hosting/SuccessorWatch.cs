using System.Diagnostics;
using Raft.Actors.Groups;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Raft.Actors.Quorums;
using Raft.Actors.Remote.Joining;

namespace Raft.Host.Hosting;

/// <summary>
/// Watches whether another cluster has taken the place of the gateway's: because the nodes' data was deleted, or because <c>raft
/// recover</c> began a new one. Only the same nodes at the same addresses count, and a majority of them. So a cluster that the
/// gateway meets through a shared lighthouse or one wrong address never gets its requests (docs/design/bootstrap.md). Nor does a
/// repetition of the recovery that began its cluster.
/// </summary>
/// <param name="gateway">The gateway.</param>
/// <param name="own">Returns the cluster that the gateway has learned; null until then.</param>
internal sealed class SuccessorWatch(IRaftGroup gateway, Func<ClusterId?> own)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>How long no node may answer for the old cluster, and a majority must answer for the new one.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private Dictionary<NodeId, string> _members = [];
    private TimeSpan? _goneSince;

    /// <summary>Completes when the gateway must learn its cluster again.</summary>
    /// <param name="cancellationToken">Cancels the watch.</param>
    /// <exception cref="OperationCanceledException">The watch was cancelled.</exception>
    public async Task<Ending> RunAsync(CancellationToken cancellationToken)
    {
        var began = Stopwatch.GetTimestamp();
        while (true)
        {
            await Task.Delay(Interval, cancellationToken).ConfigureAwait(false);
            if (own() is not { } cluster) continue;
            var nodes = await gateway.GetClusterAsync(Interval, cancellationToken).ConfigureAwait(false);
            if (Successor(cluster, nodes, Stopwatch.GetElapsedTime(began)) is { } successor)
                return new Ending($"The nodes of cluster {cluster} belong to cluster {successor} now.", []);
        }
    }

    /// <summary>Evaluates the nodes' answers.</summary>
    /// <param name="cluster">The gateway's cluster.</param>
    /// <param name="nodes">The nodes that the gateway knows.</param>
    /// <param name="now">The current time on a monotonic clock.</param>
    /// <returns>The cluster that has taken the place of the gateway's; null if there is none, or not for long enough.</returns>
    internal ClusterId? Successor(ClusterId cluster, IReadOnlyList<NodeView> nodes, TimeSpan now)
    {
        var answers = nodes.Where(n => n.Status is not null).ToArray();
        if (answers.Where(n => n.Status!.ClusterId == cluster).MaxBy(n => n.Status!.Term) is { } member)
            _members = member.Status!.Members.ToDictionary(m => m.NodeId, m => m.Address);
        else if (answers.Where(n => _members.GetValueOrDefault(n.Node.NodeId) == n.Node.Address)
            .GroupBy(n => n.Status!.ClusterId)
            .FirstOrDefault(g => g.Count() >= Majority.Of(_members.Count) && !g.Key.IsRivalOf(cluster)) is { } successors)
        {
            _goneSince ??= now;
            return now - _goneSince >= Timeout ? successors.Key : null;
        }

        _goneSince = null;
        return null;
    }
}
