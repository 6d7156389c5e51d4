using Akka.Configuration;
using Akka.Hosting;

namespace Raft.Testing;

/// <summary>The plugins of Akka.Persistence.Sql under ids of their own, because the nodes' journal has the usual one.</summary>
public static class FormerSql
{
    public const string Journal = "akka.persistence.journal.former";
    public const string SnapshotStore = "akka.persistence.snapshot-store.former";
    public const string Query = "akka.persistence.query.journal.former";

    /// <param name="defaults">The default configuration of Akka.Persistence.Sql.</param>
    /// <param name="provider">The name of the database in linq2db.</param>
    /// <param name="connection">The connection string.</param>
    public static Config On(Config defaults, string provider, string connection)
    {
        var own = ConfigurationFactory.ParseString(
            $"""
            plugin-id = "{Journal}"
            write-plugin = "{Journal}"
            connection-string = "{connection}"
            provider-name = "{provider}"
            auto-initialize = on
            """);
        return ((string[])[Journal, SnapshotStore, Query])
            .Select(id => own.WithFallback(defaults.GetConfig(id.Replace("former", "sql", StringComparison.Ordinal))).MoveTo(id))
            .Aggregate((all, next) => all.WithFallback(next));
    }
}
