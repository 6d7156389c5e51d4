using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;

namespace Raft.Actors.Transfers;

/// <summary>What a node does for a leadership transfer in any role (dissertation §3.10).</summary>
internal sealed class TransferHandler(NodeContext node, IRaftState state, LeadershipTransfer transfer)
{
    /// <returns>False for a message about something else.</returns>
    public bool Receive(object message)
    {
        switch (message)
        {
            case TransferLeadership request: PassOn(request); return true;
            case TransferOnShutdown: OnTransferOnShutdown(); return true;
            case TransferDeadline: EndTransfer(); return true;
            default: return false;
        }
    }

    /// <summary>Ends the transfer: the new leader is known, the deadline has passed, or the node stops.</summary>
    /// <param name="isStopping">Whether the node stops.</param>
    public void EndTransfer(bool isStopping = false)
    {
        if (!transfer.IsUnderWay) return;
        node.Timers.Cancel(TransferDeadline.Instance);
        transfer.End(state.Leader, state.Term, node.Parent, isStopping);
    }

    /// <summary>A node that does not lead forwards the request to the leader.</summary>
    private void PassOn(TransferLeadership request)
    {
        if (state.Leader is { } leader && leader != node.Id && node.MayForward)
            node.Peers[leader].Forward(request with { Cluster = state.Cluster });
        else
            Refuse(TransferRefusal.NoLeader, "No leader is known; try again after an election.");
    }

    /// <summary>
    /// A follower that is about to be shut down tells its leader in its next answers, so that the leader does not transfer the
    /// leadership to it.
    /// </summary>
    private void OnTransferOnShutdown()
    {
        transfer.OnLeaving();
        Refuse(TransferRefusal.Conflict, $"{node.Id} does not lead.");
    }

    private void Refuse(TransferRefusal refusal, string reason) => node.Answer(new TransferRefused(refusal, reason));
}

/// <summary>Requests that a node which is about to be shut down transfers its leadership.</summary>
internal sealed record TransferOnShutdown
{
    public static readonly TransferOnShutdown Instance = new();
}

/// <summary>A leadership transfer has taken too long.</summary>
internal sealed record TransferDeadline
{
    public static readonly TransferDeadline Instance = new();
}
