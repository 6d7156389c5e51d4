using Raft.Actors.Applying;
using Raft.Actors.Deciding;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Raft.Actors.Runtime;
using Raft.Actors.Sessions;
using Raft.Actors.State;
using Raft.Actors.Transfers;

namespace Raft.Actors.Proposals;

/// <summary>
/// Raises the formats of a group, all by one rule: once the group has a use for a format and all members can apply it, the leader
/// appends an entry that switches it on (docs/design/upgrades.md). Members say what they can apply in their acknowledgements.
/// </summary>
internal sealed class FormatGate(
    NodeContext node, IRaftState state, LeaderState leader, ILeaderLog log, StateMachineLink machine, LeadershipTransfer transfer,
    ProposalQueue queue, Action wakeUp)
{
    private readonly VersionCapability? _versions = machine.Capabilities.Versions;

    /// <summary>What earlier leaders have heard from the members. It stands for those that this one does not hear.</summary>
    private readonly LogIndex? _keyKeepersAt = machine.KeyKeepersAt;
    private int _appendedVersion;
    private bool _hasAppendedLifetime;

    private TimeSpan? Lifetime => machine.Quota.Keys.Lifetime;

    /// <summary>Records the features in a follower's acknowledgement, and returns whether they have changed.</summary>
    public static bool Learn(Progress progress, FeatureSet? features)
    {
        if (features is null || features == progress.Features) return false;
        (progress.Features, progress.LacksFeatures) = (features, false);
        return true;
    }

    /// <summary>
    /// Returns the entries before the first command whose mark a follower may misread. Releases 0.2 and 0.3 reject the entry that
    /// announces the mark, but a snapshot from between the two would take them past it (docs/design/upgrades.md).
    /// </summary>
    public static IReadOnlyList<LogEntry> Readable(
        IReadOnlyList<LogEntry> entries, FeatureSet? reported, StateMachineLink machine)
    {
        // A state machine that wraps the store reports no version, but this feature shows a release that has all.
        var (known, versions) = (reported.GetValueOrDefault(), machine.Capabilities.Versions);
        if (versions is null || known.Version >= versions.Latest || known.Has(Features.KeyLifetime)) return entries;
        var marks = Enumerable.Range(known.Version + 1, versions.Latest - known.Version)
            .Select(version => versions.Mark(default, version)).ToList();
        return [.. entries.TakeWhile(entry =>
            entry.Kind != EntryKind.Command || !marks.Exists(mark => entry.Command.Span.EndsWith(mark)))];
    }

    /// <summary>Sums up the reports for a state machine that decides, which appends its own entry.</summary>
    public MemberReports Reports() =>
        new(Common(ofSilent: default).Version) { FormatOfHeard = Common(ofSilent: machine.Features).Version };

    /// <summary>Whether a command needs an entry before it, which would keep the target of a transfer from catching up.</summary>
    public bool MustWait(Proposal proposal) => transfer.IsUnderWay && NewVersionOf(proposal) is not null;

    /// <summary>Returns a proposal as it enters the log, after the entries that raise the formats which it needs.</summary>
    public Proposal Accept(Proposal proposal)
    {
        if (proposal.Origin is KeyedCommand)
        {
            AppendLifetime();
            if (_hasAppendedLifetime || Lifetime is not null) queue.OnKeysHaveLifetime();
        }

        return NewVersionOf(proposal) is { } version ? Raise(proposal, version) : proposal;
    }

    /// <summary>Gives the lifetime to keys that came before it, and makes the heartbeats say what all can apply.</summary>
    public void Continue()
    {
        if (machine.Quota.Keys.Count > 0 && node.Settings.WhyReadOnly() is null) AppendLifetime();
        leader.MembersVersion = _versions?.Latest ?? 0;
        leader.MembersKeepKeys = Lifetime is null && CanAllKeepKeys();
        machine.KeyKeepersAt = leader.MembersKeepKeys ? state.Members.History.ChangedAt : null;
    }

    /// <summary>Release 0.5 has all versions of the store. A further one must wait for the reports.</summary>
    private Proposal Raise(Proposal proposal, int version)
    {
        if (_appendedVersion < version)
        {
            _appendedVersion = version;
            log.Append(version == 1 ? EntryKind.Upgrade : EntryKind.SecondUpgrade);
        }

        // A repetition is recognised by the bytes that its client sends.
        var origin = proposal.Origin is KeyedCommand keyed
            ? keyed with { Decided = Digest.Of(proposal.Command.Span) }
            : proposal.Origin;
        return proposal with { Command = _versions!.Mark(proposal.Command, version), Origin = origin };
    }

    /// <returns>Null if the state has the version that the command needs.</returns>
    private int? NewVersionOf(Proposal proposal) =>
        proposal.Kind == EntryKind.Command && machine.Version < _versions?.Latest
        && _versions.WishOf(proposal.Command.Span) is var version && version > machine.Version
            ? version
            : null;

    private void AppendLifetime()
    {
        var lifetime = node.Settings.IdempotencyKeyLifetime;
        if (_hasAppendedLifetime || Lifetime == lifetime || transfer.IsUnderWay) return;
        if (Lifetime is null && !CanAllKeepKeys()) return;
        _hasAppendedLifetime = true;
        wakeUp();
        log.Append(EntryKind.KeyLifetime, SessionLimits.EncodeKeyLifetime(lifetime));
    }

    private bool CanAllKeepKeys() =>
        Common(ofSilent: _keyKeepersAt == state.Members.History.ChangedAt ? machine.Features : default).Has(Features.KeyLifetime);

    /// <summary>Returns what all members can apply.</summary>
    private FeatureSet Common(FeatureSet ofSilent)
    {
        var common = machine.Features;
        foreach (var (_, progress) in leader.Followers)
        {
            if (progress.Removed is null) common = common.Intersect(progress.Features ?? ofSilent);
        }

        return common;
    }
}
