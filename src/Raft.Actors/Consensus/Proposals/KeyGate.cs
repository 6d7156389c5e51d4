using Raft.Actors.Applying;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.Sessions;
using Raft.Actors.State;
using Raft.Actors.Transfers;

namespace Raft.Actors.Proposals;

/// <summary>
/// Writes the leader's lifetime of idempotency keys into the log, once all members can apply it (docs/design/sessions.md). A
/// group stays as it is until it gets a key, so an upgrade can be undone.
/// </summary>
internal sealed class KeyGate(
    NodeContext node, IRaftState state, LeaderState leader, ILeaderLog log, StateMachineLink machine, LeadershipTransfer transfer,
    ProposalQueue queue, Action wakeUp)
{
    /// <summary>What earlier leaders have heard from the members. It stands for those that this one does not hear.</summary>
    private readonly LogIndex? _inherited = machine.KeyKeepersAt;
    private bool _isAppended;

    private TimeSpan? Applied => machine.Quota.Keys.Lifetime;

    /// <summary>Returns a proposal, after the lifetime has entered the log if the proposal needs it.</summary>
    public Proposal Accept(Proposal proposal)
    {
        if (proposal.Origin is not KeyedCommand) return proposal;
        AppendLifetime();
        if (_isAppended || Applied is not null) queue.OnKeysHaveLifetime();
        return proposal;
    }

    /// <summary>Gives the lifetime to keys that came before it, and makes the heartbeats say what all can apply.</summary>
    public void Continue()
    {
        if (machine.Quota.Keys.Count > 0 && node.Settings.WhyReadOnly() is null) AppendLifetime();
        leader.MembersKeepKeys = Applied is null && CanAllApply();
        machine.KeyKeepersAt = leader.MembersKeepKeys ? state.Members.History.ChangedAt : null;
    }

    private void AppendLifetime()
    {
        var lifetime = node.Settings.IdempotencyKeyLifetime;
        if (_isAppended || Applied == lifetime || transfer.IsUnderWay || (Applied is null && !CanAllApply())) return;
        _isAppended = true;
        wakeUp();
        log.Append(EntryKind.KeyLifetime, SessionLimits.EncodeKeyLifetime(lifetime));
    }

    private bool CanAllApply()
    {
        var isInherited = _inherited == state.Members.History.ChangedAt;
        foreach (var (_, progress) in leader.Followers)
        {
            if (progress.Removed is null && !(progress.Features?.Has(Features.KeyLifetime) ?? isInherited)) return false;
        }

        return true;
    }
}
