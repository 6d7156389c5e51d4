using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Upkeep;

/// <summary>
/// Removes what nobody needs any more, a little with each entry: the rows of dropped collections, and the feeds and indexes that
/// the leader's build lacks. Used on the turn, for one term.
/// </summary>
internal sealed class Sweeper(ActorStore store, CommandSequencer sequencer, HandlerScheduler scheduler, IndexBuilder indexes)
{
    /// <summary>A build that has led so long is not in the middle of a rolling deploy.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromHours(1);

    private IDisposable? _timer;
    private bool _isAppended;

    private StoredFeed? UnusedFeed => store.Feeds.All.FirstOrDefault(feed =>
        (feed.IsOn || feed.Rows > 0) && scheduler.Catalog.Find(feed.Kind) is not { Projections.Count: > 0 });

    /// <summary>The term begins, or actors have arrived.</summary>
    public void Begin()
    {
        if (store.Feeds.All.Any() || store.Actors.Indexes.All.Any()) _timer ??= scheduler.Turns.Schedule(Grace, EndGrace);
        Review();
    }

    public void Review()
    {
        if (!_isAppended && store.Rows.HasDropped) Append(new SweepRows());
    }

    public void OnSettled()
    {
        _isAppended = false;
        SweepFeed();
        Review();
    }

    public void End() => _timer?.Dispose();

    private void EndGrace()
    {
        indexes.RemovesOthers = true;
        indexes.Review();
        SweepFeed();
    }

    private void SweepFeed()
    {
        if (!_isAppended && indexes.RemovesOthers && UnusedFeed is { } feed) Append(new SweepRows { Feed = feed.Kind });
    }

    private void Append(SweepRows sweep)
    {
        _isAppended = true;
        sequencer.Append(new Decision { Sweep = sweep });
    }
}
