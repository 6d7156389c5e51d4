using System.Collections.Concurrent;
using Raft.Actors.Catalog;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>
/// Decides whether a replica may start an election. While this process was down, an operator may have recovered its groups
/// without it, and its old replicas must not elect a second leader. So none campaigns until the process has asked the others
/// about recoveries, and a replaced one never does. They still follow and vote (docs/design/group-recovery.md). Thread-safe.
/// </summary>
internal sealed class CampaignGate
{
    private readonly ConcurrentDictionary<GroupId, ClusterId> _newest = new();
    private volatile bool _isOpen;

    /// <summary>
    /// What the replica of the system group tells one that has been alone, which campaigns only beside empty ones.
    /// </summary>
    public Func<OtherData> OtherData { get; set; } = static () => Protocol.OtherData.NotYetKnown;

    /// <summary>Returns whether this process's replica of a group may campaign, if it belongs to this cluster.</summary>
    public bool Allows(GroupId group, ClusterId cluster) =>
        _isOpen && !(_newest.TryGetValue(group, out var newest) && newest.Supersedes(cluster));

    /// <summary>An entry of the catalogue has changed.</summary>
    public void Follow(CatalogEntry entry)
    {
        if (entry.IsDropped) _newest.TryRemove(entry.Id, out _);
        else if (entry.Placement?.ClusterId() is { } cluster) Learn(entry.Id, cluster);
    }

    /// <summary>
    /// Asks the other processes until most have answered. If they stay silent the gate opens anyway, because they may be dead,
    /// and a group with a majority must serve without them.
    /// </summary>
    public async Task OpenAsync(PlannerContext context)
    {
        var end = context.Process.Now + context.SilenceTimeout;
        try
        {
            while (!await HaveMostAnsweredAsync(context).ConfigureAwait(false) && context.Process.Now < end)
                await context.Process.PauseAsync(context.Settings.HeartbeatInterval).ConfigureAwait(false);
        }
        finally
        {
            _isOpen = true;
        }
    }

    private async Task<bool> HaveMostAnsweredAsync(PlannerContext context)
    {
        try
        {
            var status = await context.GetClusterStatusAsync().ConfigureAwait(false);
            foreach (var (group, cluster) in status.Reports.Values.SelectMany(report => report.Recovered ?? []))
                Learn(new GroupId(group), new ClusterId(cluster));

            // The system group of a new, restored or recovered service begins with one voter, and the others come later.
            return status.System.Members.Count <= 1
                || 2 * status.Members.Count(status.Reports.ContainsKey) > status.Members.Count;
        }
        catch (NoAnswerException)
        {
            // This process's node of the system group is still starting, or has halted.
            return false;
        }
    }

    private void Learn(GroupId group, ClusterId cluster)
    {
        if (cluster.Generation() > 0) _newest.AddOrUpdate(group, cluster, (_, old) => old.Supersedes(cluster) ? old : cluster);
    }
}
