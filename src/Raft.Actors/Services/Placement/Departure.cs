using Akka.Event;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>
/// Keeps a process that was told to stop serving until its replicas are elsewhere. It gives up when they can't go anywhere, as
/// when all processes stop. Its journals then stay, so nothing is lost either way.
/// </summary>
internal sealed class Departure(PlannerContext context)
{
    private NodeId Self => context.Settings.NodeId;

    public async Task WaitAsync()
    {
        var (process, settings) = (context.Process, context.Settings);
        var (end, ledAt) = (process.Now + settings.DrainOnStop, process.Now);
        context.Log.Info("{Node} stops when its replicas have moved to other processes.", Self);
        while (true)
        {
            var system = await process.AskNodeAsync(settings.Group, Self, GetStatus.Instance, context.Inquiries.Timeout)
                .ConfigureAwait(false) as NodeStatus;
            if (system?.LeaderId is not null) ledAt = process.Now;
            if (RaftPlacement.IsEmpty(context.Follower.Reader.Entries, system, Self, mustHaveDeleted: true)) return;
            var why = process.Now >= end ? "raft.drain-on-stop has passed"
                : process.Now - ledAt >= 3 * context.Inquiries.Timeout ? "the system group has no leader"
                : RaftPlacement.WhyTooFewWithout(context, Self);
            if (why is not null)
            {
                context.Log.Info("{Node} stops with its replicas, because {Reason}.", Self, why);
                return;
            }

            await process.PauseAsync(settings.HeartbeatInterval).ConfigureAwait(false);
        }
    }
}
