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
/// <param name="process">The same process.</param>
internal sealed class SystemGroupRecovery(PlannerContext context, IRecoveringProcess process)
{
    private RecoverSystemGroup? _requested;

    /// <summary>An operator has chosen this process as the survivor.</summary>
    public void OnRequest(RecoverSystemGroup request) => Volatile.Write(ref _requested, request);

    /// <summary>Works until the process ends. While its node has a leader, it asks no other process.</summary>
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
        if (own is not { LeaderId: null } && !isDamaged) return;
        bool IsLater(NodeStatus other) => own is null
            ? other.ClusterId.Generation() > 0 && other.Members.All(voter => voter.NodeId != self)
            : other.ClusterId.Supersedes(own.ClusterId);
        var all = await inquiries.AskAllAsync(group, context.Process.Known.Select(member => member.Id)).ConfigureAwait(false);
        var later = all.Where(IsLater).Select(other => other.NodeId);
        if (await inquiries.ConfirmLeaderAsync(group, later).ConfigureAwait(false) is { } leader)
        {
            context.Log.Warning("{Node} empties its journal of the system group to join {Cluster}.", self, leader.ClusterId);
            await process.RejoinAsync(leader.ClusterId).ConfigureAwait(false);
        }
        else if (own?.ClusterId.SuccessorAt(self) is { } next && next == requested?.Cluster
            && !all.Any(other => IsLater(other) || other.LeaderId is not null))
        {
            var recovery = ClusterRecovery.Online(next, own.ClusterId, new(requested.IndexFloor, requested.TermFloor));
            await process.RecoverAsync(recovery).ConfigureAwait(false);
        }
    }
}

/// <summary>What the recovery of the system group needs of its process, which is real or simulated.</summary>
internal interface IRecoveringProcess
{
    /// <summary>Sends a message, which may get lost, to <see cref="SystemGroupRecovery.OnRequest"/> of a process.</summary>
    void RequestRecovery(NodeId survivor, RecoverSystemGroup request);

    /// <summary>Restarts the node of the system group with a recovery, and directs its clients to the new cluster.</summary>
    Task RecoverAsync(ClusterRecovery recovery);

    /// <summary>Restarts that node with an emptied journal, and directs the process's clients to a cluster.</summary>
    Task RejoinAsync(ClusterId cluster);
}
