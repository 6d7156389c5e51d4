using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;

namespace Raft.Actors.Persistence.Tests;

/// <summary>Akka.Persistence.Sql as the source of an import.</summary>
internal static class FormerPlugins
{
    private const string Journal = "akka.persistence.journal.former";

    public static Config OnSqlite(TempFolder folder) => On("SQLite.MS", $"Data Source={folder.File("former.db")}");

    public static async Task<Config> OnPostgresAsync() => On("PostgreSQL.15", await PostgresServer.NewDatabaseAsync());

    public static Probe Former(Service service, string id) => new(service, "former") { Id = id };

    public static SqlReadJournal QueryOf(Service service) =>
        service.System.ReadJournalFor<SqlReadJournal>("akka.persistence.query.journal.former");

    /// <summary>Copies the sections of Akka.Persistence.Sql, because the nodes have the usual id of its journal.</summary>
    private static Config On(string provider, string connection)
    {
        var own = ConfigurationFactory.ParseString(
            $"""
            plugin-id = "{Journal}"
            write-plugin = "{Journal}"
            connection-string = "{connection}"
            provider-name = "{provider}"
            auto-initialize = on
            """);
        var sections = ((string[])["journal", "snapshot-store", "query.journal"]).Select(kind => own
            .WithFallback(SqlPersistence.DefaultConfiguration.GetConfig($"akka.persistence.{kind}.sql"))
            .MoveTo($"akka.persistence.{kind}.former"));
        return sections.Aggregate((all, next) => all.WithFallback(next));
    }
}
