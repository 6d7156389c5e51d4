using System.Collections.Concurrent;
using Raft.Actors.Catalog;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>
/// Keeps the replicas of a starting process from beginning an election until it has asked the other processes about recoveries.
/// A recovery continues a group as a new cluster. If that happened while this process was down, its replica still belongs to the
/// former cluster, which must not elect a second leader. So a replica whose group has a newer cluster never campaigns. The gate
/// does not keep a replica from following or voting (docs/design/group-recovery.md). Thread-safe.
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
