using Akka.Hosting;
using Akka.Persistence.Sql;

namespace Raft.Benchmarks.Journals;

/// <summary>Akka.Persistence.Sql on PostgreSQL, with its default settings.</summary>
internal static class SqlPlugins
{
    public static AkkaConfigurationBuilder WithSqlPlugins(this AkkaConfigurationBuilder akka, string connection) => akka
        .AddHocon(FormerSql.On(SqlPersistence.DefaultConfiguration, "PostgreSQL.15", connection), HoconAddMode.Prepend)
        .AddHocon("akka.loglevel = WARNING", HoconAddMode.Prepend);

    /// <summary>Adds them as the default plugins.</summary>
    public static AkkaConfigurationBuilder WithDefaultSqlPlugins(this AkkaConfigurationBuilder akka, string connection) =>
        akka.WithSqlPlugins(connection).AddHocon(
            $"akka.persistence {{ journal.plugin = {FormerSql.Journal}, snapshot-store.plugin = {FormerSql.SnapshotStore} }}",
            HoconAddMode.Prepend);
}
