using Raft.Actors.Applying;
using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.Runtime;
using Raft.Actors.Sessions;
using Raft.Actors.State;
using Raft.Actors.StateMachines;
using Raft.Actors.Transfers;

namespace Raft.Actors.Proposals;

/// <summary>
/// Raises the version of a state machine once all members can apply it, and until then refuses the commands that need it
/// (docs/design/store.md). A group stays as it is until such a command arrives, so an upgrade can be undone.
/// </summary>
internal sealed class VersionGate(
    NodeContext node, IRaftState state, LeaderState leader, ILeaderLog log, StateMachineLink machine,
    IVersionedStateMachine versions, LeadershipTransfer transfer)
{
    private readonly TimeSpan _electedAt = node.Now;

    /// <summary>What earlier leaders have heard from the members. It stands for those that this one does not hear.</summary>
    private readonly (int Version, LogIndex MembersAt) _inherited = machine.Reported;
    private int _announced;

    /// <summary>
    /// A follower has answered. An answer to a snapshot looks like that of the first release: it says nothing of what its sender
    /// reads.
    /// </summary>
    public void OnAccepted(Progress progress, AppendAccepted reply)
    {
        if (!reply.ReadsMembers || machine.Version >= versions.LatestVersion || progress.MachineVersion == reply.MachineVersion)
            return;
        progress.MachineVersion = reply.MachineVersion;
        Share();
    }

    /// <summary>
    /// Makes the heartbeats say which newer version all members can apply, so that the next leader can raise it although
    /// this one is gone.
    /// </summary>
    public void Share()
    {
        var shared = versions.LatestVersion;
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
        return leader.Followers[member] is { MachineVersion: not null } or { Round: > 0, ReadsMembers: false }
            ? new RequestRefused(
                proposal.RequestId, $"{feature} need this release on all members, but {member} runs an earlier one. Upgrade it.")
            : new ReadOnly(
                proposal.RequestId,
                $"{feature} can be used once all members have reported their release, but {member} has not. Start or remove it.");
    }

    /// <summary>Returns a command without a <see cref="Refusal"/> as it enters the log.</summary>
    public Proposal Admit(Proposal proposal)
    {
        if (WishOf(proposal) is not { } wish) return proposal;
        if (_announced < wish.Version)
        {
            _announced = wish.Version;
            log.Append(wish.Version == 1 ? EntryKind.Upgrade : EntryKind.SecondUpgrade);
        }

        // A repetition is recognised by the bytes that its client sends.
        var origin = proposal.Origin is KeyedCommand keyed
            ? keyed with { Decided = Digest.Read(CommandHash.Of(proposal.Command.Span).ToBytes()) }
            : proposal.Origin;
        return proposal with { Command = versions.Mark(proposal.Command, wish.Version), Origin = origin };
    }

    /// <returns>Null if the state has the version already.</returns>
    private VersionWish? WishOf(Proposal proposal) =>
        proposal.Kind == EntryKind.Command && machine.Version < versions.LatestVersion
        && versions.WishOf(proposal.Command.Span) is var wish && wish.Version > machine.Version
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
            if (progress.MachineVersion < version) return member;
            if (progress.MachineVersion is null && !isInherited) silent ??= member;
        }

        return silent;
    }
}
