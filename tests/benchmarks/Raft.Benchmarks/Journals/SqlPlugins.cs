using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Sql;

namespace Raft.Benchmarks.Journals;

/// <summary>Akka.Persistence.Sql on PostgreSQL, with its default settings.</summary>
internal static class SqlPlugins
{
    public const string Journal = "akka.persistence.journal.postgres";
    public const string SnapshotStore = "akka.persistence.snapshot-store.postgres";
    public const string Query = "akka.persistence.query.journal.postgres";

    /// <summary>Adds the plugins under ids of their own, because the nodes' journal has the usual one.</summary>
    public static AkkaConfigurationBuilder WithSqlPlugins(this AkkaConfigurationBuilder akka, string connection)
    {
        var own = ConfigurationFactory.ParseString(
            $"""
            plugin-id = "{Journal}"
            write-plugin = "{Journal}"
            connection-string = "{connection}"
            provider-name = "PostgreSQL.15"
            auto-initialize = on
            """);
        foreach (var id in (string[])[Journal, SnapshotStore, Query])
        {
            var defaults = SqlPersistence.DefaultConfiguration.GetConfig(id.Replace("postgres", "sql", StringComparison.Ordinal));
            akka.AddHocon(own.WithFallback(defaults).MoveTo(id), HoconAddMode.Prepend);
        }

        return akka.AddHocon("akka.loglevel = WARNING", HoconAddMode.Prepend);
    }

    /// <summary>Adds them as the default plugins.</summary>
    public static AkkaConfigurationBuilder WithDefaultSqlPlugins(this AkkaConfigurationBuilder akka, string connection) =>
        akka.WithSqlPlugins(connection).AddHocon(
            $"akka.persistence {{ journal.plugin = {Journal}, snapshot-store.plugin = {SnapshotStore} }}", HoconAddMode.Prepend);
}
