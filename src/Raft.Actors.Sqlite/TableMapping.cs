using Akka.Configuration;
using Akka.Persistence.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>
/// Recognises a service that has configured other tables than those of the prepared statements. Akka.Persistence.Sql then
/// creates, writes and reads them itself.
/// </summary>
internal static class TableMapping
{
    private static readonly Config Usual = SqlPersistence.DefaultConfiguration.GetConfig("akka.persistence.journal.sql");

    /// <summary>Returns whether the section of the plugin names other tables or columns, and wants them to be used.</summary>
    public static bool IsCustom(Config journalConfig) => journalConfig.GetBoolean("follows-table-mapping")
        && (journalConfig.GetBoolean("delete-compatibility-mode")
            || Keys(Usual.GetConfig("default"), "default").Append("table-mapping").Append("dao")
                .Any(key => journalConfig.GetString(key) != Usual.GetString(key)));

    /// <summary>Returns the section for Akka.Persistence.Sql. It would add indexes to the usual table.</summary>
    public static Config ForPlugin(Config journalConfig) => IsCustom(journalConfig)
        ? ConfigurationFactory.ParseString("auto-initialize = on").WithFallback(journalConfig)
        : journalConfig;

    private static IEnumerable<string> Keys(Config section, string path) => section.AsEnumerable().SelectMany(
        item => item.Value.IsObject() ? Keys(section.GetConfig(item.Key), $"{path}.{item.Key}") : [$"{path}.{item.Key}"]);
}
