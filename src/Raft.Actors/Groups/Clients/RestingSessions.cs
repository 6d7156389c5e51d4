using Raft.Actors.Configuration;

namespace Raft.Actors.Clients;

/// <summary>
/// The sessions that a client has set aside because a slow command holds them up. A session acknowledges no reply after its
/// oldest unfinished command, so it would fill up and stop all other callers. The client returns to such a session later, which
/// makes the group drop its replies.
/// </summary>
internal sealed class RestingSessions(ClientSettings settings)
{
    private const int MaxSessions = 64;

    private readonly List<ClientSession> _sessions = [];

    /// <summary>Sets a session aside.</summary>
    /// <returns>The session to go on with; null if the client shall open one.</returns>
    public ClientSession? Exchange(ClientSession heldUp, TimeSpan now)
    {
        _sessions.RemoveAll(session => session.MayExpire(settings.SessionTimeout, now));
        _sessions.Add(heldUp);
        var next = _sessions.Find(session => !session.IsHeldUp(settings.MaxSessionReplies));
        if (next is null && _sessions.Count < MaxSessions) return null;
        next ??= _sessions.Find(session => !session.IsFull(settings.MaxSessionReplies)) ?? heldUp;
        _sessions.Remove(next);
        return next;
    }

    public void Remove(ClientSession session) => _sessions.Remove(session);

    public void Clear() => _sessions.Clear();
}
