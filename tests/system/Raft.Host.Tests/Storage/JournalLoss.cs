using Raft.Actors.Postgres;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;

namespace Raft.Host.Tests.Storage;

internal static class JournalLoss
{
    /// <summary>Returns what a journal of either kind has found to be missing; null for nothing.</summary>
    public static string? Loss(this INodeJournal journal) =>
        journal is SqliteMonitor sqlite ? sqlite.Loss : ((PostgresMonitor)journal).Marks?.Loss;
}
