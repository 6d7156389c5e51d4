using Raft.Actors.Log;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.SignedLogs;
using Raft.Actors.Storage;

namespace Raft.Actors.Snapshots;

/// <summary>Reads entries back from the journal that are no longer in memory.</summary>
internal sealed class LogReader(NodeContext node, RaftLog log, DurableJournal journal, SignedLog? signed)
{
    /// <param name="from">The first entry.</param>
    /// <param name="use">Receives some entries from that one on; none if the log has it no more.</param>
    public void Read(LogIndex from, Action<IReadOnlyList<LogEntry>> use) =>
        journal.ReadEntries(from, log.TermAt, signed?.Verifying(log.HashAt, use) ?? use);

    /// <summary>The first of these entries, as many as fit into one append.</summary>
    public LogEntry[] Fitting(IReadOnlyList<LogEntry> entries)
    {
        var bytes = 0L;
        return
        [
            .. entries.Take(node.Settings.MaxAppendEntries)
                .TakeWhile((entry, i) => (bytes += entry.EncodedBytes) <= node.Settings.MaxAppendBytes || i == 0),
        ];
    }
}
