using Raft.Actors.Deciding;
using Raft.ReplicatedActors.Machine;

namespace Raft.ReplicatedActors.Activations;

/// <summary>
/// Appends the <see cref="ReplicaResync"/> of an upgraded group, one range of actors at a time, so that callers hardly notice. A
/// new leader goes on where the log has got to. Used on the turn, for one term.
/// </summary>
/// <param name="store">The group's state.</param>
/// <param name="leader">The leader.</param>
/// <param name="decider">The decisions of the term.</param>
internal sealed class LeaderResync(ActorStore store, IDecidingLeader leader, Decider decider)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private IDisposable? _timer;

    /// <summary>The first key of the newest range that was appended.</summary>
    private string? _appended;

    /// <summary>Begins if there is anything to do, and no majority outvotes the leader's copy.</summary>
    public void Review()
    {
        if (store.ResyncFrom is not null && leader.Members.ConfirmState)
            _timer ??= decider.Scheduler.Turns.Schedule(Interval, AppendNext);
    }

    /// <summary>The term is over.</summary>
    public void End() => _timer?.Dispose();

    private void AppendNext()
    {
        _timer = null;
        if (store.ResyncFrom is { } first && first != _appended && ReplicaResync.Next(store, decider.Deleting()) is { } next)
        {
            _appended = first;
            decider.Append(next);
        }

        Review();
    }
}
