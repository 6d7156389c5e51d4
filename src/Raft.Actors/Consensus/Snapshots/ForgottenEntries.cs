using Raft.Actors.Applying;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.SignedLogs;
using Raft.Actors.State;

namespace Raft.Actors.Snapshots;

/// <summary>
/// Applies the committed entries that only the journal has after a start: those for which the log has no memory, and those of
/// earlier histories in a restore (docs/design/archive.md).
/// </summary>
internal sealed class ForgottenEntries(IRaftState state, StateMachineLink machine, NodeSnapshots snapshots, SignedLog? signed)
{
    private readonly Queue<(Part Entries, LogPoint Next)> _earlier = new();

    private Part OfLog => new(state.Log.InMemoryAfter.Index, state.Log.OlderTerms(), state.Log.OlderHashes());

    /// <summary>A log has no gaps, so it begins anew.</summary>
    public void OnReplayed(RestoreContinued continued)
    {
        var (log, next) = (state.Log, state.Log.Last with { Index = continued.Index, Term = continued.Term });
        if (next.Index <= log.LastIndex || next.Term < log.LastTerm || next.Term > state.Term)
            throw new InvalidOperationException($"a history can't begin at entry {next.Index} after entry {log.LastIndex}");
        log.Forget(maxBytes: 0, log.LastIndex);
        _earlier.Enqueue((OfLog, next));
        log.Restart(next);
    }

    /// <returns>The last entry that the state machine then has, which is committed.</returns>
    public LogIndex Reapply()
    {
        var reached = state.CommitIndex;
        while (_earlier.TryDequeue(out var history))
        {
            // A snapshot or a state store may have the history already.
            if (history.Next.Index <= reached) continue;
            Reapply(reached, history.Entries);
            machine.Renumber(history.Next);
            reached = history.Next.Index;
        }

        if (state.Log.InMemoryAfter.Index <= reached) return reached;
        Reapply(reached, OfLog);
        return state.Log.InMemoryAfter.Index;
    }

    private void Reapply(LogIndex after, Part part)
    {
        if (part.Last <= after) return;
        Action<IReadOnlyList<LogEntry>> count = snapshots.Count;
        machine.Reapply(after.Next(), part.Last, part.TermAt, signed?.Verifying(part.HashAt, count) ?? count);
    }

    private sealed record Part(LogIndex Last, Func<LogIndex, Term?> TermAt, Func<LogIndex, Digest?> HashAt);
}
