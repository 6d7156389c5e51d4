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
/// (docs/design/store.md). A group with data stays as it is until such a command arrives, so an upgrade can be undone.
/// </summary>
internal sealed class VersionGate
{
    private readonly NodeContext _node;
    private readonly LeaderState _leader;
    private readonly ILeaderLog _log;
    private readonly StateMachineLink _machine;
    private readonly IVersionedStateMachine _versions;
    private readonly LeadershipTransfer _transfer;
    private readonly TimeSpan _electedAt;

    /// <summary>Whether the state was empty when the term began; null until that is known.</summary>
    private bool? _wasEmpty;
    private int _announced;

    public VersionGate(
        NodeContext node, LeaderState leader, ILeaderLog log, StateMachineLink machine, IVersionedStateMachine versions,
        LeadershipTransfer transfer)
    {
        (_node, _leader, _log, _machine, _versions, _transfer) = (node, leader, log, machine, versions, transfer);
        _electedAt = node.Now;
        OnApplied(machine.LastApplied, machine.Quota.StateBytes);
    }

    public void OnApplied(LogIndex lastApplied, long stateBytes)
    {
        if (lastApplied.Next() >= _leader.FirstIndexOfTerm) _wasEmpty ??= stateBytes == 0;
    }

    /// <summary>
    /// A follower has answered. An answer to a snapshot looks like that of the first release: it says nothing of what its sender
    /// reads.
    /// </summary>
    public void OnAccepted(Progress progress, AppendAccepted reply)
    {
        if (reply.ReadsMembers && _machine.Version < _versions.LatestVersion) progress.MachineVersion = reply.MachineVersion;
    }

    /// <returns>The reply to a command that needs a version which the group can't have now; otherwise null.</returns>
    public ClientReply? Refusal(Proposal proposal)
    {
        if (WishOf(proposal) is not { Feature: { } feature, Version: var version }) return null;
        if (Lacking(version) is not { } member) return _transfer.IsUnderWay ? new NotLeader(proposal.RequestId) : null;

        // A new leader may lack answers and entries that are about to arrive. Its client then asks again.
        if (_wasEmpty is null || _node.Now - _electedAt < _node.Settings.ElectionTimeoutMax)
            return new NotLeader(proposal.RequestId);
        return _leader.Followers[member] is { MachineVersion: not null } or { Round: > 0, ReadsMembers: false }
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
        if (wish.Feature is null && (_wasEmpty != true || Lacking(wish.Version) is not null)) return proposal;
        if (wish.Feature is not null && _announced < wish.Version)
        {
            _announced = wish.Version;
            _log.Append(EntryKind.Upgrade);
        }

        // A repetition is recognised by the bytes that its client sends.
        var origin = proposal.Origin is KeyedCommand keyed
            ? keyed with { Decided = Digest.Read(CommandHash.Of(proposal.Command.Span).ToBytes()) }
            : proposal.Origin;
        return proposal with { Command = _versions.Mark(proposal.Command, wish.Version), Origin = origin };
    }

    /// <returns>Null if the state has the version already.</returns>
    private VersionWish? WishOf(Proposal proposal) =>
        proposal.Kind == EntryKind.Command && _versions.WishOf(proposal.Command.Span) is var wish
        && wish.Version > _machine.Version
            ? wish
            : null;

    /// <summary>
    /// Returns a member that can't apply a version, or else one that has not said so. If the state has a version, all members
    /// have once run a release with versions, and one that is down must not keep the first lock from being taken.
    /// </summary>
    private NodeId? Lacking(int version)
    {
        NodeId? silent = null;
        foreach (var (member, progress) in _leader.Followers)
        {
            if (progress.Removed is not null) continue;
            if (progress.MachineVersion < version) return member;
            if (progress.MachineVersion is null && _machine.Version == 0) silent ??= member;
        }

        return silent;
    }
}
