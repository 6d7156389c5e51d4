using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Reporting;

/// <summary>
/// Logs once that another node can't be reached, warns if that lasts, and logs when it is reached. Akka.Remote reports each
/// attempt, up to five times a second.
/// </summary>
internal sealed class PeerReporter : ReceiveActor
{
    /// <summary>Longer than a restart takes.</summary>
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Reminder = TimeSpan.FromMinutes(10);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<NodeId, (TimeSpan Since, TimeSpan WarnAt)> _absent = [];
    private readonly Func<Address, RaftMember?> _nodeAt;

    /// <param name="nodeAt">Returns the node of a group that has an address; null if it is another process.</param>
    public PeerReporter(Func<Address, RaftMember?> nodeAt)
    {
        _nodeAt = nodeAt;
        Receive<AssociationEvent>(OnEvent);
    }

    private void OnEvent(AssociationEvent e)
    {
        if (_nodeAt(e.LocalAddress) is not { } self || _nodeAt(e.RemoteAddress) is not { } peer) return;
        if (e is AssociationErrorEvent error) OnFailure(self.Id, peer, ReasonOf(error.Cause));

        // Each direction has its own connection, so a peer that reaches this node can still be out of reach.
        if (e is AssociatedEvent { IsInbound: false } && _absent.Remove(peer.Id))
            _log.Info("{Node} reaches {Peer}", self.Id, peer.Id);
    }

    private void OnFailure(NodeId self, RaftMember peer, string reason)
    {
        var now = Context.System.Scheduler.MonotonicClock;
        if (_absent.TryAdd(peer.Id, (now, now + GracePeriod)))
            _log.Info("{Node} waits for {Peer} at {Address} ({Reason})", self, peer.Id, peer.Address, reason);
        var (since, warnAt) = _absent[peer.Id];
        if (now < warnAt) return;
        _absent[peer.Id] = (since, now + Reminder);
        _log.Warning(
            "{Node} has not reached {Peer} at {Address} for {Seconds} s ({Reason}). Check that it is running, and that the "
            + "address is right and reachable.",
            self,
            peer.Id,
            peer.Address,
            (long)(now - since).TotalSeconds,
            reason);
    }

    /// <summary>The innermost cause, without the address that Akka.Remote appends.</summary>
    private static string ReasonOf(Exception cause)
    {
        var reason = cause.GetBaseException().Message;
        if (reason.StartsWith("No response from remote", StringComparison.Ordinal)) return "No answer";
        var words = reason.Split(' ').Where(word => !word.Contains("://", StringComparison.Ordinal));
        return string.Join(' ', words).TrimEnd('.', ':');
    }
}
