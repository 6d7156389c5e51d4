using Akka.Configuration;
using Akka.Dispatch;

// The classes that operators' copies of hocon/persistence-sqlite.conf name.
namespace Raft.Host.Storage;

internal sealed class SqliteJournal(Config journalConfig) : Actors.Sqlite.SqliteJournal(journalConfig);

internal sealed class SyncedJournal(Config journalConfig) : Actors.Sqlite.SyncedJournal(journalConfig);

internal sealed class JournalThread(Config config, IDispatcherPrerequisites prerequisites)
    : Actors.Sql.JournalThread(config, prerequisites);
