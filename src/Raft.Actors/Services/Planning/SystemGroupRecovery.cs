using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Planning;

/// <summary>
/// Takes this process's node of the system group into a recovered cluster, which no catalogue can announce: as the survivor if an
/// operator asks for that, or with an empty journal once that cluster has a leader (docs/design/group-recovery.md). Thread-safe.
/// </summary>
/// <param name="context">The process's part of placement.</param>
internal sealed class SystemGroupRecovery(PlannerContext context)
{
    private RecoverSystemGroup? _requested;
    private ClusterRecovers? _news;
    private ClusterId? _sibling;

    /// <summary>An operator has chosen this process as the survivor.</summary>
    public void OnRequest(RecoverSystemGroup request) => Volatile.Write(ref _requested, request);

    /// <summary>A recovered service has reached this process, which may belong to the side that it has replaced.</summary>
    public void OnNews(ClusterRecovers news) => Volatile.Write(ref _news, news);

    /// <summary>Works until the process ends. While its node has a leader, it asks no other process without news.</summary>
    public async Task RunAsync()
    {
        while (!context.Process.HasEnded)
        {
            try
            {
                await StepAsync().ConfigureAwait(false);
            }
            catch (Exception e)
            {
                context.Log.Warning(e, "{Node} could not check its system group and will try again.", context.Settings.NodeId);
            }

            await context.Process.PauseAsync(context.Settings.PlacementInterval).ConfigureAwait(false);
        }
    }

    private async Task StepAsync()
    {
        var (group, self, inquiries) = (context.Settings.Group, context.Settings.NodeId, context.Inquiries);
        var requested = Interlocked.Exchange(ref _requested, null);
        var answer = await context.Process.AskNodeAsync(group, self, GetStatus.Instance, inquiries.Timeout).ConfigureAwait(false);
        var own = answer as NodeStatus;

        // An earlier process may have ended while it emptied the journal.
        var isDamaged = answer is NodeDown down && down.Reason.Contains(DamagedJournal.Remedy(self), StringComparison.Ordinal);
        var news = Interlocked.Exchange(ref _news, null);
        var isTold = own is not null && news is not null && Hear(news, own.ClusterId);
        if (own is not { LeaderId: null } && !isDamaged && !isTold) return;
        bool IsLater(NodeStatus other) => own is null
            ? other.ClusterId.Generation() > 0 && other.Members.All(voter => voter.NodeId != self)
            : other.ClusterId.Supersedes(own.ClusterId);
        var all = await inquiries.AskAllAsync(group, context.Process.Known.Select(member => member.Id)).ConfigureAwait(false);
        var voters = all.Where(IsLater).SelectMany(other => other.Members).ToArray();
        Learn(voters.Select(voter => $"{voter.NodeId}={voter.Address}"));
        var later = all.Where(IsLater).Select(other => other.NodeId).Union(voters.Select(voter => voter.NodeId));
        if (await inquiries.ConfirmLeaderAsync(group, later).ConfigureAwait(false) is { } leader && IsLater(leader))
        {
            // The new side does not know the processes that have joined the old one since they parted.
            foreach (var other in all.Where(other => other.NodeId != self && !IsLater(other)))
                context.Process.Tell(other.NodeId, LostProcesses.NewsOf(leader, context.Process.Known));
            context.Log.Warning("{Node} empties its journal of the system group to join {Cluster}.", self, leader.ClusterId);
            await context.Process.RejoinAsync(leader.ClusterId).ConfigureAwait(false);
        }
        else if (own is not null && requested?.Cluster is { } next && next.Supersedes(own.ClusterId) && next.IsBegunAt(self)
            && (own.Successor ?? next) == next
            && !all.Any(other => IsLater(other) || other.LeaderId is not null))
        {
            var recovery = ClusterRecovery.Online(next, own.ClusterId, new(requested.IndexFloor, requested.TermFloor));
            await context.Process.RecoverAsync(recovery).ConfigureAwait(false);
        }
    }

    /// <returns>Whether the cluster in the news supersedes this one.</returns>
    private bool Hear(ClusterRecovers news, ClusterId own)
    {
        if (!news.Cluster.Supersedes(own) && !news.Cluster.IsSiblingOf(own)) return false;
        Learn(news.Processes);
        if (news.Cluster.IsSiblingOf(own) && _sibling != news.Cluster)
            context.Log.Error(
                "The service runs twice: it was recovered as {Cluster} here, and as {Other} by {Processes}. Each takes "
                + "writes that the other lacks. See docs/operate/lost-majority.md.",
                own, _sibling = news.Cluster, string.Join(", ", news.Processes));
        return news.Cluster.Supersedes(own);
    }

    private void Learn(IEnumerable<string> processes)
    {
        foreach (var member in LostProcesses.Parse(processes)) context.Process.Learn(member);
    }
}
