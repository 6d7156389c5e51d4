using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Sql;
using Raft.Actors.Backups;
using Raft.Actors.Configuration;
using Raft.Actors.Postgres;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;

namespace Raft.Host.Hosting;

/// <summary>
/// Builds the configuration of a node: its options override <c>hocon/*.conf</c>, which overrides <c>reference.conf</c>.
/// </summary>
internal static class NodeConfig
{
    /// <summary>Builds the configuration of a node.</summary>
    /// <exception cref="StartupException">A file in <c>hocon/</c> is missing or does not parse.</exception>
    public static Config Build(NodeOptions options, DataFolder data) => Layers(
        options,
        $$"""
        raft.node-id = {{HoconText.Quoted(data.Node.Value)}}
        akka.cluster.roles = ["raft", "raft-monitor"]
        {{data.Journal.Config}}
        {{Hocon.Remote(options.Remote)}}
        """);

    /// <summary>
    /// Adds the journal as a service does, and the result of <see cref="Build"/>. That replaces the defaults of the packages, or
    /// they would bring back what an operator has removed from a file, such as an accepted message.
    /// </summary>
    public static AkkaConfigurationBuilder WithNodeConfig(
        this AkkaConfigurationBuilder akka, Config config, NodeOptions options, DataFolder data)
    {
        if (options.Postgres is { } database)
            akka.WithPostgresJournal(database.ConnectionString, own => own.Folder = data.Folder);
        else
            akka.WithSqliteJournal(data.Folder);
        return akka.WithOpenedJournal(data.Folder, data.Journal).AddHocon(config, HoconAddMode.Replace);
    }

    /// <summary>Refuses placement, which needs the system group of a service.</summary>
    /// <exception cref="RaftConfigurationException">A variable or a file turns it on.</exception>
    public static void RequireNoPlacement(NodeOptions options)
    {
        if (RaftConfig.IsPlaced(Layers(options, own: ""), GroupOf(options).Group))
            throw new RaftConfigurationException(
                "raft.placement is on, but this program runs one group on all its nodes. Turn it off: only a service that "
                + "embeds the library can place groups.");
    }

    /// <summary>Returns where the nodes keep their journals.</summary>
    /// <exception cref="StartupException">A file in <c>hocon/</c> is missing or does not parse.</exception>
    /// <exception cref="RaftConfigurationException">The name of the group, or of the cluster, is invalid.</exception>
    public static INodeJournals Journals(NodeOptions options)
    {
        if (options.Postgres is not { } database) return ProgramJournals.Sqlite;
        var (group, cluster) = GroupOf(options);
        return new PostgresJournals(database, node => RaftSettings.PersistenceIdOf(cluster, group, node), ProgramJournals.Host);
    }

    /// <summary>Returns the one group of the program.</summary>
    /// <inheritdoc cref="Journals"/>
    public static GroupJournal GroupOf(NodeOptions options)
    {
        var config = Layers(options, own: "");
        var group = new SettingsReader(config).Parsed("raft.group", GroupId.Parse);
        var settings = new SettingsReader(RaftConfig.ForGroup(config, group));
        const string Key = "raft.journal-cluster";
        return new(group, options.Postgres is null && settings.Text(Key) is "" ? null : settings.Parsed(Key, ClusterId.Parse));
    }

    /// <summary>
    /// In a database that clusters share, the journals have the name of the Akka cluster, unless a file names another.
    /// </summary>
    private static Config Layers(NodeOptions options, string own) =>
        Hocon.Parse("the options", options.Overrides)
            .WithFallback(Hocon.Parse("the options", own))
            .WithFallback(Hocon.Load(
                "node.conf", options.Postgres is null ? "persistence-sqlite.conf" : "persistence-postgres.conf", "common.conf"))
            .WithFallback(Hocon.Parse(
                "the options", options.Postgres is null ? "" : $"raft.journal-cluster = {HoconText.Quoted(options.Cluster)}"))
            .WithFallback(SqlPersistence.DefaultConfiguration)
            .WithFallback(RaftConfig.Reference);
}
