using Akka.Actor;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;

namespace Raft.Actors.Transfers;

/// <summary>
/// Leadership transfer (dissertation §3.10): once the work of its process has ended, the leader stops appending commands, brings
/// the target up to date, and makes it campaign at once with <see cref="TimeoutNow"/>. If the target is not elected within an
/// election timeout, the leader continues.
/// <c>recordTime</c> appends the log time, which the successor would not know otherwise.
/// </summary>
internal sealed class LeaderTransfer(
    NodeContext node, IRaftState state, LeaderState leader, DurableSender send, LeadershipTransfer transfer, Action recordTime)
{
    /// <summary>Until when a transfer waits for the work; null unless this leader has closed the jobs.</summary>
    private TimeSpan? _workDeadline;

    /// <summary>The end of the running handlers, once the transfer waits for that.</summary>
    private Task? _handlers;

    public bool IsUnderWay => transfer.IsUnderWay;

    /// <summary>Whether this leader has sent <see cref="TimeoutNow"/> in its term.</summary>
    public bool HasSentTimeoutNow { get; private set; }

    private LeaderJobs? Jobs => node.Settings.Attached.Jobs;

    /// <summary>Lets work begin again after a transfer that has failed, unless that transfer has ended some.</summary>
    /// <returns>Whether work may begin in this term.</returns>
    public bool TryResumeWork()
    {
        if (IsUnderWay || (_workDeadline is not null && Jobs?.TryReopen() == false)) return false;
        _workDeadline = null;
        return true;
    }

    public void OnTransferLeadership(TransferLeadership request)
    {
        if (transfer.TryJoin(request.Target, node.Sender)) return;
        if (WhyNot(request.Target) is { } refusal)
            node.Answer(new TransferRefused(refusal.Kind, refusal.Reason));
        else if (request.Target == node.Id)
            node.Answer(new LeadershipTransferred(node.Id, node.Id, state.Term));
        else
            BeginTransfer(request.Target ?? leader.BestSuccessor(state.CommitIndex, node.Now)!.Value, node.Sender);
    }

    public void OnTransferOnShutdown()
    {
        transfer.OnLeaving();
        if (leader.Followers.Count > 0)
        {
            OnTransferLeadership(new TransferLeadership(Target: null));
            return;
        }

        // The process ends when it has the answer.
        recordTime();
        send.WhenDurable(node.Sender, new TransferRefused(TransferRefusal.Conflict, $"{node.Id} is the only member."));
    }

    public void HandOver()
    {
        if (leader.BestSuccessor(state.CommitIndex, node.Now) is { } successor) BeginTransfer(successor);
    }

    /// <summary>
    /// Transfers the leadership to a follower with a higher leadership preference, once it is up to date and reachable.
    /// </summary>
    public void TransferToPreferred()
    {
        if (!transfer.MayTransfer(node.Now) || state.CommitIndex < leader.FirstIndexOfTerm) return;
        if (leader.PreferredSuccessor(transfer.Preference, state.CommitIndex, node.Now) is not { } preferred) return;
        transfer.OnOwnTransfer(node.Now);
        BeginTransfer(preferred);
    }

    /// <summary>
    /// Sends TimeoutNow once the target has all entries and neither work nor a follower has a lease any more, and again with
    /// every heartbeat until the target campaigns.
    /// </summary>
    public void PursueTransfer()
    {
        if (transfer.Target is not { } target || (transfer.AwaitsWork && !TryHoldCommands())) return;
        if (leader.Followers[target].Match < state.Log.LastIndex) return;
        if (node.Now < leader.LeasedUntil) return;
        HasSentTimeoutNow = true;
        node.Peers[target].Tell(new TimeoutNow(state.Cluster, node.Id, state.Term));
    }

    /// <summary>Asks for the read leases back, which the transfer would otherwise have to wait out.</summary>
    public void RevokeReadLeases()
    {
        if (!IsUnderWay) return;
        foreach (var holder in leader.Holders.All)
        {
            if (holder.Holds(node.Now))
                node.Peers[holder.Node].Tell(new RevokeLease(state.Cluster, node.Id, state.Term, holder.Number));
        }
    }

    private void BeginTransfer(NodeId target, params ReadOnlySpan<IActorRef> requesters)
    {
        transfer.Begin(target, requesters);
        (_workDeadline, _handlers) = (node.Now + node.Settings.LeaderWorkTimeout, null);
        Jobs?.Close();
        RevokeReadLeases();
        PursueTransfer();
        var workTime = node.Settings.LeaderWorkTimeout + (Jobs?.Handlers?.Limit ?? TimeSpan.Zero);
        if (transfer.AwaitsWork) node.Schedule(TransferDeadline.Instance, workTime + node.Settings.ElectionTimeoutMax);
    }

    /// <returns>False while the transfer waits for the work.</returns>
    private bool TryHoldCommands()
    {
        if (_handlers is null && Jobs is { AreRunning: true })
        {
            if (node.Now < _workDeadline) return false;
            node.Logger.Warning(LeaderJobs.Overdue(node.Settings));
            Jobs.ReportOverdue(node.Settings.LeaderWorkTimeout);
        }

        if ((_handlers ??= Jobs?.Handlers?.DrainAsync()) is { IsCompleted: false }) return false;
        recordTime();
        transfer.AwaitsWork = false;
        node.Schedule(TransferDeadline.Instance, node.Settings.ElectionTimeoutMax);
        return true;
    }

    private (TransferRefusal Kind, string Reason)? WhyNot(NodeId? target) => target switch
    {
        { } stranger when !state.Members.Voters.Contains(stranger) => (
            TransferRefusal.NoMember, $"{stranger} is not a member: the voters are {string.Join(", ", state.Members.Voters)}."),
        _ when transfer.Target is { } other => (
            TransferRefusal.Conflict, $"Leadership is being transferred to {other}; try again when that has finished."),
        { } self when self == node.Id => null,
        { } silent when !leader.IsHeard(silent, node.Now) => (
            TransferRefusal.Conflict, $"{silent} does not answer; {node.Id} remains the leader."),
        { } waiting when !leader.Followers[waiting].Counts => (
            TransferRefusal.Conflict,
            $"{waiting} lost its journal and has not been readmitted yet; {node.Id} remains the leader."),
        null when leader.BestSuccessor(state.CommitIndex, node.Now) is null => (
            TransferRefusal.Conflict, $"No other member answers; {node.Id} remains the leader."),
        _ => null,
    };
}
