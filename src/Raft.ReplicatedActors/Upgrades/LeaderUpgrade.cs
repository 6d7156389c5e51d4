using Google.Protobuf;
using Raft.Actors.Deciding;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Decisions;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Upgrades;

/// <summary>
/// Brings a group to the newest format that all its members apply (docs/design/upgrades.md). The first step is the version
/// upgrade from commands to decisions, before which the group takes no command. A decision gives the leader's copy of an actor to
/// all replicas, so while those may differ, they are compared first. Used on the turn, for one term.
/// </summary>
/// <param name="store">The group's state.</param>
/// <param name="leader">The leader.</param>
/// <param name="sequencer">Records the shapes of the program once the format has room for them.</param>
/// <param name="scheduler">Has the program, the clock and the log.</param>
internal sealed class LeaderUpgrade(
    ActorStore store, IDecidingLeader leader, CommandSequencer sequencer, HandlerScheduler scheduler)
{
    /// <summary>The time that members have to answer a new leader.</summary>
    public static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan MaxComparisonTime = TimeSpan.FromMinutes(5);

    private readonly TimeSpan _began = scheduler.Turns.Now;
    private bool _hasAppendedUpgrade;
    private int _appendedFormat;
    private bool _hasReviewedShapes;
    private IDisposable? _comparison;
    private TimeSpan _comparisonTime = TimeSpan.FromSeconds(1);

    /// <summary>Whether commands must wait for an entry of the upgrade, or for a comparison.</summary>
    public bool HoldsCommands => !store.LogsDecisions || AwaitsComparison;

    /// <summary>Whether the members of a new group are about to say that they can store the version of a state.</summary>
    public bool AwaitsFormat => !sequencer.RecordsShapes && scheduler.Turns.Now - _began < ReportDelay;

    /// <summary>The newest format that all members apply.</summary>
    private int Format => Math.Min(leader.Members.Format, scheduler.Host.LatestFormat);

    private bool AwaitsComparison => store.ResyncFrom is not null && !leader.Members.ConfirmState;

    /// <summary>Appends a comparison, the version upgrade or a newer format if its time has come.</summary>
    /// <param name="first">A command from which a new group gets its options; null if there is none.</param>
    public void Review(ActorCommand? first)
    {
        if (AwaitsComparison) Compare();
        if (store.LogsDecisions) RaiseFormat();
        else if (!_hasAppendedUpgrade) ReviewVersionUpgrade(first);
        if (!_hasReviewedShapes && (_hasReviewedShapes = sequencer.RecordsShapes))
            ShapeRecorder.Review(store, scheduler.Catalog, sequencer);
    }

    /// <summary>The term is over.</summary>
    public void End() => _comparison?.Dispose();

    private void ReviewVersionUpgrade(ActorCommand? first)
    {
        if (store.Version == 0)
        {
            // The handlers of a new service must work although a member has yet to start.
            var format = Math.Min(leader.Members.FormatOfHeard, scheduler.Host.LatestFormat);
            var isNewService = scheduler.Host.Group < first?.Groups && format == scheduler.Host.LatestFormat;
            if (first is not null) AppendVersionUpgrade(first.Groups, first.Version, isNewService ? format : Format);
        }
        else if (!leader.Members.ConfirmState) Compare();
        else AppendVersionUpgrade(store.Groups, store.Version, format: 0);
    }

    private void AppendVersionUpgrade(int groups, int version, int format)
    {
        _hasAppendedUpgrade = true;
        var entry = StopOfEarlierReleases(groups, format);
        entry.VersionUpgrade = new VersionUpgrade { Version = version };
        leader.Append(entry.ToByteArray());
    }

    private void RaiseFormat()
    {
        if (Math.Max(_appendedFormat, store.Format) >= Format) return;
        _appendedFormat = Format;
        leader.Append(StopOfEarlierReleases(store.Groups, Format).ToByteArray());
    }

    /// <summary>Returns an entry with a version that no program has, at which earlier releases therefore stop.</summary>
    private static ActorCommand StopOfEarlierReleases(int groups, int format) =>
        new() { Groups = groups, Version = int.MaxValue, RaiseVersion = new Empty(), Format = format };

    /// <summary>
    /// A snapshot or a restart ends a replica's hashing, and so does the next comparison. So each waits longer.
    /// </summary>
    private void Compare()
    {
        if (_comparison is not null) return;
        leader.Append(new ActorCommand { Groups = store.Groups, Version = store.Version, Compare = new Empty() }.ToByteArray());
        _comparison = scheduler.Turns.Schedule(_comparisonTime, () =>
        {
            _comparison = null;
            if (HoldsCommands && scheduler.Turns.Now - _began >= ReportDelay)
                ActorLog.UpgradeWaits(scheduler.Host.Log, scheduler.Host.Name);
            Review(first: null);
        });
        if (_comparisonTime < MaxComparisonTime) _comparisonTime *= 2;
    }
}
