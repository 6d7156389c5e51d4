using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;

namespace Raft.Simulation.Checks.Sessions;

/// <summary>
/// The log alone decides which commands are applied: a command whose session is open, or whose key is remembered, by the log's
/// time and limits, if it was not applied before (dissertation §6.3, docs/design/sessions.md). So a session expires neither too
/// early, when its client still relies on it, nor too late, and on all nodes at the same entry.
/// </summary>
internal sealed class SessionsFollowTheLog() : Check("sessions follow the log", "dissertation §6.3, hazard 20")
{
    private readonly SessionModel _model = new();
    private readonly Dictionary<long, string> _refused = [];
    private readonly Queue<(long Index, object? Name)> _due = new();
    private readonly HashSet<long> _applied = [];
    private readonly HashSet<LogIndex> _void = [];
    private long _last;

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        var after = change.After;
        if (!after.IsRunning) return;
        Read(change.Node, after.LastApplied);
        if (after.LastApplied == change.Before.LastApplied && change.IsSameIncarnation) return;
        while (_due.TryPeek(out var due) && due.Index <= after.LastApplied.Value)
        {
            _due.Dequeue();
            Examine();
            if (!_applied.Contains(due.Index))
                throw Violated(
                    $"the log says that command {due.Name ?? "without a name"} must be applied at index {due.Index}",
                    $"{change.Node} has applied everything up to index {after.LastApplied}, but not it");
        }
    }

    /// <inheritdoc/>
    public override void OnVoid(LogIndex index) => _void.Add(index);

    /// <inheritdoc/>
    public override void OnApplied(
        ClusterView cluster, NodeView node, LogIndex index, ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> result)
    {
        Read(node, index);
        Examine();
        _applied.Add(index.Value);
        if (_refused.TryGetValue(index.Value, out var why))
            throw Violated($"the log says that the command at index {index} must not be applied: {why}", $"{node} applied it");
    }

    /// <summary>Processes the entries that no node has applied before. Only then is it known which decisions are void.</summary>
    private void Read(NodeView node, LogIndex applied)
    {
        while (_last < applied.Value && node.Log.TermAt(new LogIndex(_last + 1)) is not null)
        {
            var entry = node.Log[new LogIndex(++_last)];
            var why = _model.Take(entry, _void.Contains(entry.Index));
            if (entry.Kind != EntryKind.Command) continue;
            if (why is not null) _refused.Add(_last, why);
            else _due.Enqueue((_last, CommandNames.NameOf(entry.Origin)));
        }
    }

    /// <summary>What a group remembers of sessions and keys, in the simplest form.</summary>
    private sealed class SessionModel
    {
        private readonly Dictionary<SessionId, Session> _sessions = [];
        private readonly Dictionary<IdempotencyKey, TimeSpan> _keys = [];
        private readonly Queue<IdempotencyKey> _oldestKeys = new();
        private readonly Dictionary<IdempotencyKey, TimeSpan> _briefUntil = [];
        private SessionLimits _limits = SessionLimits.Default;
        private TimeSpan _now;

        /// <returns>Why the entry's command is not applied; null if it is.</returns>
        public string? Take(LogEntry entry, bool isVoid)
        {
            if (entry.Time > _now) _now = entry.Time;
            Forget(entry);
            if (entry.Kind == EntryKind.KeyLifetime) _limits = _limits.WithKeyLifetime(entry.Command.Span);
            if (entry.Kind is EntryKind.OpenSession or EntryKind.OpenSaltedSession) Open(entry);
            return entry.Origin switch
            {
                SessionCommand command => Apply(entry.Index, command, isVoid),
                KeyedCommand command => Apply(command.Key, isVoid),
                _ => null,
            };
        }

        private void Open(LogEntry entry)
        {
            var (id, limits) = SessionOpening.Of(entry);
            if (limits is not null) _limits = limits with { KeyLifetime = _limits.KeyLifetime };
            _sessions.TryAdd(id, new Session { UsedAt = _now, UsedLast = entry.Index });
            Forget(entry);
        }

        private string? Apply(LogIndex index, SessionCommand command, bool isVoid)
        {
            if (!_sessions.TryGetValue(command.Session, out var session)) return $"session {command.Session} is not open";
            (session.UsedAt, session.UsedLast) = (_now, index);
            session.Acknowledged = Math.Max(session.Acknowledged, command.Acknowledged);
            session.Kept.RemoveWhere(kept => kept <= session.Acknowledged);
            if (session.Kept.Contains(command.Sequence)) return $"command {command.Sequence} of the session came before";
            if (command.Sequence <= session.Acknowledged) return $"command {command.Sequence} of the session has ended";
            if (session.Kept.Count >= _limits.MaxReplies) return $"the session has {session.Kept.Count} replies stored";
            if (!isVoid) session.Kept.Add(command.Sequence);
            return null;
        }

        private string? Apply(IdempotencyKey key, bool isVoid)
        {
            if (_keys.ContainsKey(key) || _briefUntil.ContainsKey(key)) return $"key '{key}' came before";
            if (_limits.KeyLifetime is null && !DisplaceKeys(_limits.MaxSessions - 1))
                return $"{_keys.Count} keys are there, and the oldest is {_now - _keys[_oldestKeys.Peek()]} old";
            if (isVoid) return null;
            if (_limits.KeyLifetime is not null && key.OwnLifetime is { } own) _briefUntil.Add(key, _now + own);
            else if (_keys.TryAdd(key, _now)) _oldestKeys.Enqueue(key);
            return null;
        }

        private void Forget(LogEntry entry)
        {
            foreach (var (id, session) in _sessions)
            {
                if (session.UsedAt + _limits.Timeout <= _now) _sessions.Remove(id);
            }

            while (_sessions.Count > _limits.MaxSessions) _sessions.Remove(_sessions.MinBy(s => s.Value.UsedLast).Key);
            var most = entry.Kind == EntryKind.NoOp ? KeyTable.RemovedByNoOp : KeyTable.RemovedByEntry;
            if (_limits.KeyLifetime is { } lifetime) ExpireKeys(lifetime, most);
            else DisplaceKeys(_limits.MaxSessions);
        }

        private void ExpireKeys(TimeSpan lifetime, int most)
        {
            for (var i = 0; i < most && _oldestKeys.TryPeek(out var oldest) && _keys[oldest] + lifetime <= _now; i++)
                _keys.Remove(_oldestKeys.Dequeue());
            var expired = _briefUntil.Where(key => key.Value <= _now)
                .OrderBy(key => key.Value).ThenBy(key => key.Key.Value, StringComparer.Ordinal);
            foreach (var (key, _) in expired.Take(most).ToArray()) _briefUntil.Remove(key);
        }

        /// <returns>Whether at most so many are left.</returns>
        private bool DisplaceKeys(int max)
        {
            while (_oldestKeys.TryPeek(out var oldest) && _keys[oldest] + _limits.Retention <= _now
                && (_keys.Count > max || _keys[oldest] + _limits.Timeout <= _now))
                _keys.Remove(_oldestKeys.Dequeue());
            return _keys.Count <= max;
        }

        private sealed class Session
        {
            public TimeSpan UsedAt { get; set; }

            public LogIndex UsedLast { get; set; }

            public long Acknowledged { get; set; }

            public HashSet<long> Kept { get; } = [];
        }
    }
}
