using Raft.Actors.Protocol;

namespace Raft.Actors.State;

/// <summary>
/// Whether a node has caught up since its start. Its own commit index can't tell, because that never exceeds its log. The target
/// stays fixed within a term, so a node reaches it under steady load too.
/// </summary>
internal sealed class StartupProgress
{
    private Term _term;
    private LogIndex? _target;
    private LogIndex _newest;

    /// <summary>Whether the node has caught up. It stays true.</summary>
    public bool IsDone { get; private set; }

    /// <summary>The time by which the node has heard from a leader, if it can reach one.</summary>
    public TimeSpan LeaderDueAt { get; set; }

    /// <summary>The leader of a term has told its commit index, or the node leads and has to commit up to this index.</summary>
    public void Learn(Term term, LogIndex commit)
    {
        if (_target is null || term != _term) (_term, _target) = (term, commit);
        _newest = commit;
    }

    /// <summary>Notes how far the node is. What was committed while it caught up must not be another long backlog.</summary>
    public void Advance(LogIndex applied, LogIndex durable)
    {
        var reached = LogIndex.Min(applied, durable);
        IsDone |= reached >= _target && _newest.Value - reached.Value <= Backlog.Tolerated;
    }

    /// <summary>Returns what the node lacks; null if it has caught up.</summary>
    public Backlog? BacklogAt(LogIndex applied, LogIndex durable, TimeSpan now)
    {
        Advance(applied, durable);
        return IsDone ? null : new Backlog(_newest, HasJustStarted: now < LeaderDueAt);
    }
}
