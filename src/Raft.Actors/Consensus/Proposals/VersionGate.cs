using Raft.Actors.Applying;
using Raft.Actors.Deciding;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.Transfers;

namespace Raft.Actors.Proposals;

/// <summary>
/// Knows which features the members have, so that a leader appends nothing that one of them would misread. It raises the version
/// of a state machine once all members can apply it, and until then refuses the commands that need it (docs/design/store.md). A
/// group stays as it is until such a command arrives, so an upgrade can be undone.
/// </summary>
internal sealed class VersionGate(
    NodeContext node, IRaftState state, LeaderState leader, ILeaderLog log, StateMachineLink machine, LeadershipTransfer transfer)
{
    private readonly TimeSpan _electedAt = node.Now;
    private readonly VersionCapability? _versions = machine.Capabilities.Versions;

    /// <summary>What earlier leaders have heard from the members. It stands for those that this one does not hear.</summary>
    private readonly (int Version, LogIndex MembersAt) _inherited = machine.Reported;
    private int _announced;

    /// <summary>Records the features in a follower's acknowledgement, and returns whether they have changed.</summary>
    public bool Learn(Progress progress, FeatureSet? features)
    {
        if (features is null || features == progress.Features) return false;
        progress.Features = features;
        if (machine.Version < _versions?.Latest) Share();
        return true;
    }

    /// <summary>Sums up the features for a state machine that decides, which chooses by itself when to use them.</summary>
    public MemberReports Reports()
    {
        var format = machine.Features.Version;
        foreach (var (_, progress) in leader.Followers)
        {
            if (progress.Removed is null) format = Math.Min(format, progress.Features?.Version ?? 0);
        }

        return new MemberReports(format);
    }

    /// <summary>
    /// Makes the heartbeats say which newer version all members can apply, so that the next leader can raise it although
    /// this one is gone.
    /// </summary>
    public void Share()
    {
        var shared = _versions?.Latest ?? 0;
        while (shared > machine.Version && Lacking(shared) is not null) shared--;
        leader.MembersVersion = shared > machine.Version ? shared : 0;
        machine.Reported = (leader.MembersVersion, state.Members.History.ChangedAt);
    }

    /// <returns>The reply to a command that needs a version which the group can't have now; otherwise null.</returns>
    public ClientReply? Refusal(Proposal proposal)
    {
        if (WishOf(proposal) is not { Feature: { } feature, Version: var version }) return null;
        if (Lacking(version) is not { } member) return transfer.IsUnderWay ? new NotLeader(proposal.RequestId) : null;

        // A new leader may lack answers and entries that are about to arrive. Its client then asks again.
        if (machine.LastApplied.Next() < leader.FirstIndexOfTerm || node.Now - _electedAt < node.Settings.ElectionTimeoutMax)
            return new NotLeader(proposal.RequestId);
        return leader.Followers[member] is { Features: not null }
            ? new RequestRefused(
                proposal.RequestId, $"{feature} need this release on all members, but {member} runs an earlier one. Upgrade it.")
            { Code = RefusalCodes.UpgradeNeeded }
            : new ReadOnly(
                proposal.RequestId,
                $"{feature} can be used once all members have reported their release, but {member} has not. Start or remove it.")
            { Code = RefusalCodes.UpgradeNeeded };
    }

    /// <summary>Returns a command without a <see cref="Refusal"/> as it enters the log.</summary>
    public Proposal Accept(Proposal proposal)
    {
        if (WishOf(proposal) is not { } wish) return proposal;
        if (_announced < wish.Version)
        {
            _announced = wish.Version;
            log.Append(wish.Version == 1 ? EntryKind.Upgrade : EntryKind.SecondUpgrade);
        }

        // A repetition is recognised by the bytes that its client sends.
        var origin = proposal.Origin is KeyedCommand keyed
            ? keyed with { Decided = Digest.Of(proposal.Command.Span) }
            : proposal.Origin;
        return proposal with { Command = _versions!.Mark(proposal.Command, wish.Version), Origin = origin };
    }

    /// <returns>Null if the state has the version already.</returns>
    private VersionWish? WishOf(Proposal proposal) =>
        proposal.Kind == EntryKind.Command && machine.Version < _versions?.Latest
        && _versions.WishOf(proposal.Command.Span) is var wish && wish.Version > machine.Version
            ? wish
            : null;

    /// <summary>Returns a member that can't apply a version, or else one that has not said so.</summary>
    private NodeId? Lacking(int version)
    {
        var isInherited = _inherited.Version >= version && _inherited.MembersAt == state.Members.History.ChangedAt;
        NodeId? silent = null;
        foreach (var (member, progress) in leader.Followers)
        {
            if (progress.Removed is not null) continue;
            if (progress.Features?.Version < version) return member;
            if (progress.Features is null && !isInherited) silent ??= member;
        }

        return silent;
    }
}
