using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;

namespace Raft.Actors.Persistence.Tests;

/// <summary>Akka.Persistence.Sql as the source of an import.</summary>
internal static class FormerPlugins
{
    public static Config OnSqlite(TempFolder folder) => On("SQLite.MS", $"Data Source={folder.File("former.db")}");

    public static async Task<Config> OnPostgresAsync() => On("PostgreSQL.15", await PostgresServer.NewDatabaseAsync());

    public static Probe Former(Service service, string id) => new(service, "former") { Id = id };

    public static SqlReadJournal QueryOf(Service service) => service.System.ReadJournalFor<SqlReadJournal>(FormerSql.Query);

    private static Config On(string provider, string connection) =>
        FormerSql.On(SqlPersistence.DefaultConfiguration, provider, connection);
}
