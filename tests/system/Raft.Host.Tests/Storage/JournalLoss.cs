using Raft.Actors.Postgres;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;

namespace Raft.Host.Tests.Storage;

internal static class JournalLoss
{
    /// <summary>Returns what a journal of either kind has found to be missing; null for nothing.</summary>
    public static string? Loss(this INodeJournal journal)
    {
        if (journal is SqliteMonitor sqlite) return sqlite.Loss;
        using var marks = ((PostgresMonitor)journal).Marks?.Move.Target is { } folder ? JournalMarks.Read(folder) : null;
        return marks?.Loss;
    }
}
