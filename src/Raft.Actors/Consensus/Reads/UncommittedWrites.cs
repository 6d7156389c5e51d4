using Raft.Actors.Protocol;
using Raft.Actors.State;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Reads;

/// <summary>
/// What the entries change that a follower has received and does not know to be committed. The leader may have committed and
/// answered them, so a read lease does not serve the queries that they affect. An entry is looked at when a query first asks.
/// </summary>
internal sealed class UncommittedWrites(IRaftState state, ReadScopes? scopes)
{
    private readonly Dictionary<string, LogIndex> _newest = [];
    private readonly Queue<(string Part, LogIndex Index)> _inOrder = new();
    private LogIndex _seen;
    private LogIndex _newestUnknown;

    /// <param name="query">The query.</param>
    /// <param name="received">The last entry known to be the leader's, which therefore is never truncated in its term.</param>
    public bool Affect(Query query, LogIndex received)
    {
        if (query.IsBarrier || scopes?.OfQuery(query.Payload) is not { } part) return true;
        ForgetCommitted();
        if (_seen < received) Add(state.Log.Range(_seen.Next(), received));
        return _newestUnknown > state.CommitIndex || _newest.ContainsKey(part);
    }

    private void ForgetCommitted()
    {
        _seen = LogIndex.Max(_seen, state.CommitIndex);
        while (_inOrder.TryPeek(out var oldest) && oldest.Index <= state.CommitIndex)
        {
            _inOrder.Dequeue();
            if (_newest.GetValueOrDefault(oldest.Part) == oldest.Index) _newest.Remove(oldest.Part);
        }
    }

    private void Add(IReadOnlyList<LogEntry> entries)
    {
        foreach (var entry in entries)
        {
            _seen = entry.Index;
            var parts = entry.Kind == EntryKind.Command ? scopes!.OfCommand(entry.Command) : null;
            if (parts is null) _newestUnknown = entry.Index;
            foreach (var part in parts ?? [])
            {
                _newest[part] = entry.Index;
                _inOrder.Enqueue((part, entry.Index));
            }
        }
    }
}
