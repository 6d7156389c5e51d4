using Raft.Actors.Applying;
using Raft.Actors.Deciding;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;
using Raft.Actors.Transfers;

namespace Raft.Actors.Proposals;

/// <summary>
/// Hands the commands that a leader has accepted to a state machine that decides, and queues what comes back for the log
/// (docs/design/node.md). The node alone answers a command that is not in its log, so each is answered once.
/// </summary>
internal sealed class CommandRelay
{
    private readonly NodeContext _node;
    private readonly LeaderState _leader;
    private readonly ProposalQueue _queue;
    private readonly StateMachineLink _machine;
    private readonly LeadershipTransfer _transfer;
    private readonly FormatGate _gate;
    private readonly Dictionary<long, PendingProposal> _undecided = [];
    private readonly Queue<Decided> _decided = new();
    private List<RelayedCommand> _accepted = [];
    private MemberReports _members;
    private long _tickets;
    private bool _hasEnded;

    public CommandRelay(
        NodeContext node, ClusterId cluster, LeaderState leader, ProposalQueue queue, StateMachineLink machine,
        LeadershipTransfer transfer, FormatGate gate)
    {
        (_node, _leader, _queue, _machine, _transfer, _gate) = (node, leader, queue, machine, transfer, gate);
        (queue.Decide, queue.IsAwaited) = (OnAccepted, machine.Capabilities.Deciding!.IsAwaited);
        _members = gate.Reports() with { ConfirmState = leader.Followers.Count == 0 };
        var now = node.Now;
        machine.TellAdapter(new BeginDeciding(leader.Term, cluster, leader.Clock.At(now), now, _members));
    }

    /// <summary>The number of commands that have neither a decision nor a reply yet.</summary>
    public int Undecided => _undecided.Count;

    /// <summary>Tells the state machine if the members or what they read have changed, or they have confirmed it.</summary>
    public void CheckReaders()
    {
        var isConfirmed = _members.ConfirmState || _machine.ConfirmedAt >= _leader.FirstIndexOfTerm;
        var members = _gate.Reports() with { ConfirmState = isConfirmed };
        if (members == _members) return;
        _members = members;
        _machine.TellAdapter(members);
    }

    /// <summary>A decision of an earlier term rests on a state that other leaders may have changed since.</summary>
    public void OnDecided(Decided decided)
    {
        if (decided.Term != _leader.Term) return;
        _decided.Enqueue(decided);
        Continue();
    }

    /// <summary>
    /// Passes on what waits, in both directions. A wrong state must not become that of all replicas, so nothing passes while this
    /// one is outvoted. During a transfer no command is decided, because the successor would have to decide it again.
    /// </summary>
    public void Continue()
    {
        if (_hasEnded || _machine.HasDiverged) return;
        while (_decided.TryDequeue(out var decided)) Accept(decided.Resolutions);
        if (_accepted.Count == 0 || _transfer.HoldsCommands) return;
        _machine.TellAdapter(new DecideCommands(_accepted));
        _accepted = [];
    }

    /// <summary>The clients of undecided commands send them to the next leader.</summary>
    public void OnSteppedDown(Leaving leaving)
    {
        _hasEnded = true;
        if (leaving == Leaving.Role) _machine.TellAdapter(EndDeciding.Instance);
        var replies = new ReplyBatches(_node.Parent, _node.Settings.MaxAppendBytes);
        foreach (var (ticket, (client, proposal, accepted)) in _undecided)
        {
            var (id, isHandedOver) = (proposal.RequestId, ticket <= _tickets - _accepted.Count);
            replies.Add(client, isHandedOver ? OutcomeUnknown.OfLostDecision(id) : new NotLeader(id));
            Spans.End(accepted.Span, "The leader stepped down before the command was decided.");
        }

        replies.Send();
    }

    private void OnAccepted(PendingProposal pending)
    {
        _undecided.Add(++_tickets, pending);
        _accepted.Add(new RelayedCommand(_tickets, pending.Client, pending.Proposal));
    }

    private void Accept(IReadOnlyList<Resolution> resolutions)
    {
        ReplyBatches? replies = null;
        foreach (var (ticket, entry, origin, reply) in resolutions)
        {
            if (!_undecided.Remove(ticket, out var pending))
            {
                _queue.EnqueueOwn(entry);
            }
            else if (reply is null)
            {
                _queue.EnqueueDecided(pending, entry, origin);
            }
            else
            {
                _queue.Release(pending);
                Spans.End(pending.Accepted.Span);
                replies ??= new ReplyBatches(_node.Parent, _node.Settings.MaxAppendBytes);
                replies.Add(pending.Client, reply with { RequestId = pending.Proposal.RequestId });
            }
        }

        replies?.Send();
    }
}
