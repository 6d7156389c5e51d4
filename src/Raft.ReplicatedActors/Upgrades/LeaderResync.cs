using Raft.Actors.Deciding;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Storage.Migrations;

namespace Raft.ReplicatedActors.Upgrades;

/// <summary>
/// Appends the <see cref="ReplicaResync"/> of an upgraded group, one range of actors at a time, so that callers hardly notice. A
/// new leader goes on where the log has got to. Used on the turn, for one term.
/// </summary>
/// <param name="store">The group's state.</param>
/// <param name="leader">The leader.</param>
/// <param name="sequencer">The decisions of the term.</param>
/// <param name="turns">The state machine's turns.</param>
internal sealed class LeaderResync(ActorStore store, IDecidingLeader leader, CommandSequencer sequencer, IStateMachineTurns turns)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private IDisposable? _timer;

    /// <summary>The first key of the newest range that was appended.</summary>
    private string? _appended;

    /// <summary>Begins if there is anything to do, and no majority outvotes the leader's copy.</summary>
    public void Review()
    {
        if (store.ResyncFrom is not null && leader.Members.ConfirmState)
            _timer ??= turns.Schedule(Interval, AppendNext);
    }

    /// <summary>The term is over.</summary>
    public void End() => _timer?.Dispose();

    private void AppendNext()
    {
        _timer = null;
        if (store.ResyncFrom is { } first && first != _appended && ReplicaResync.Next(store, sequencer.Deleting()) is { } next)
        {
            _appended = first;
            sequencer.Append(next);
        }

        Review();
    }
}
