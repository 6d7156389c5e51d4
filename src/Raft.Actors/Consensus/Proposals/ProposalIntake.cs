using Raft.Actors.Applying;
using Raft.Actors.Protocol;
using Raft.Actors.Reads;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.StateMachines;
using Raft.Actors.Transfers;

namespace Raft.Actors.Proposals;

/// <summary>Accepts the proposals for which a leader has room, and refuses the others.</summary>
internal sealed class ProposalIntake(
    NodeContext node, IRaftState state, LeaderState leader, ProposalQueue queue, StateMachineLink machine, LeaderReads reads,
    LeadershipTransfer transfer, CommandRelay? decisions, FormatGate gate)
{
    public void OnPropose(Propose propose)
    {
        if (node.Settings.WhyReadOnly() is { } why && (!node.Settings.Attached.IsOnReserve() || HasSuccessor()))
        {
            RefuseWrites(propose, why);
            return;
        }

        if (machine.Quota.IsStoreShort && HasSuccessor())
        {
            RefuseWrites(propose, "its disk is full");
            return;
        }

        var noSpace = machine.Quota.Alarm;
        ReplyBatches? refusals = null;
        List<Proposal>? toWeigh = null;
        void Refuse(Proposal proposal, ClientReply reply, string reason)
        {
            if (!TryHoldRefusal(proposal, reply))
                (refusals ??= new ReplyBatches(node.Parent, node.Settings.MaxAppendBytes)).Add(node.Sender, reply);
            node.Telemetry.Refused(reason);
        }

        void RefuseUnlessWeighed(Proposal proposal, string alarm)
        {
            if (machine.Quota.TryBeginWeighing(proposal)) (toWeigh ??= []).Add(proposal);
            else Refuse(proposal, new ReadOnly(proposal.RequestId, alarm) { LacksSpace = true }, "no-space");
        }

        foreach (var proposal in propose.Proposals)
        {
            if (ProposalGuard.Problem(proposal, node.Settings) is { } problem)
                Refuse(proposal, new RequestRefused(proposal.RequestId, problem), "invalid");
            else if (WhyUnreadable(proposal) is { } misread)
                Refuse(proposal, new RequestRefused(proposal.RequestId, misread) { Code = RefusalCodes.Unreadable }, "invalid");
            else if (proposal.Kind == EntryKind.Command && machine.RefusalInDispute(proposal.RequestId) is { } disputed)
                Refuse(proposal, disputed, "diverged");
            else if (noSpace is not null && machine.Quota.NeedsSpace(proposal))
                RefuseUnlessWeighed(proposal, noSpace);
            else if (machine.Leases?.Refusal(proposal) is { } tooMany)
                Refuse(proposal, new ReadOnly(proposal.RequestId, tooMany) { LacksSpace = true }, "no-space");
            else if (gate.MustWait(proposal))
                Refuse(proposal, new NotLeader(proposal.RequestId), "version");
            else if (machine.IsLagging || !queue.TryEnqueue(gate.Accept(proposal), node.Sender))
                Refuse(proposal, new Overloaded(proposal.RequestId), "overloaded");
        }

        if (toWeigh is not null) machine.Weigh(node.Sender, toWeigh);
        decisions?.Continue();
        refusals?.Send();
        if (reads.HoldsRefusals) reads.BeginReadRound();
    }

    private string? WhyUnreadable(Proposal proposal) =>
        proposal.Kind == EntryKind.Command ? machine.Capabilities.Commands?.Refusal(proposal.Command) : null;

    private bool HasSuccessor() =>
        leader.PreferredSuccessor(transfer.Preference, state.CommitIndex, node.Now) is not null;

    /// <summary>
    /// The disk takes no commands. While another node can take over, clients look for it; otherwise they learn the reason.
    /// </summary>
    private void RefuseWrites(Propose propose, string why)
    {
        foreach (var _ in propose.Proposals) node.Telemetry.Refused("read-only");
        if (HasSuccessor())
        {
            node.Redirect(propose.Proposals.Select(p => p.RequestId));
            return;
        }

        var replies = new ReplyBatches(node.Parent, node.Settings.MaxAppendBytes);
        foreach (var proposal in propose.Proposals)
        {
            var refusal = new ReadOnly(proposal.RequestId, $"{node.Id} leads and accepts no writes: {why}.");
            if (!TryHoldRefusal(proposal, refusal)) replies.Add(node.Sender, refusal);
        }

        replies.Send();
        if (reads.HoldsRefusals) reads.BeginReadRound();
    }

    /// <summary>In a dispute, the first answer to a repeated command is as doubtful as any other.</summary>
    private bool TryHoldRefusal(Proposal proposal, ClientReply refusal) =>
        refusal is not ReadOnly { Code: RefusalCodes.ReplicasDiffer }
        && reads.TryHoldRefusal(proposal, refusal, queue.UncommittedProposals);
}
