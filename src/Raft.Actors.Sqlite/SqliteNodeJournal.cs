using System.Collections.Concurrent;
using Microsoft.Data.Sqlite;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>An open journal in a SQLite file, as the groups and the plugin of its ActorSystem see it.</summary>
/// <param name="file">The file.</param>
/// <param name="monitor">Its monitor, which this object owns.</param>
internal sealed class SqliteNodeJournal(JournalFile file, SqliteMonitor monitor) : INodeJournal
{
    private readonly ConcurrentDictionary<string, bool> _nodes = new();

    /// <summary>What the journal says about its disk.</summary>
    public JournalHealth Health => monitor.Health;

    public string? Loss => monitor.Loss;

    public string? Damage => monitor.Damage;

    public string? WhyReadOnly => Health.WhyReadOnly;

    public bool IsOnReserve => Health.IsOnReserve;

    public string? Failure => Health.Failure;

    public IDiskProbe Disk { get; } = new SharedProbe(new DiskProbe(Path.GetDirectoryName(file.Path)!, file, monitor).Measure);

    public string Config => ConfigOf(file);

    /// <summary>Returns HOCON that names a file.</summary>
    public static string ConfigOf(JournalFile file) =>
        $"akka.persistence.journal.sql.connection-string = {HoconText.Quoted(file.ConnectionString)}";

    public string? Join(string persistenceId)
    {
        _nodes[persistenceId] = true;
        return monitor.Losses.Join(persistenceId);
    }

    public bool TryBeginRecovery(ClusterId cluster) => monitor.Losses.TryBeginRecovery(cluster);

    /// <summary>Returns whether a persistent actor is the node of a group, and not one of the service's own.</summary>
    public bool IsNode(string persistenceId) => _nodes.ContainsKey(persistenceId);

    /// <summary>An event is durable.</summary>
    public void OnWritten(string persistenceId) => monitor.Losses.OnWritten(persistenceId);

    /// <summary>Closes the journal cleanly.</summary>
    public void Dispose()
    {
        monitor.Dispose();
        SqliteConnection.ClearPool(new SqliteConnection(file.ConnectionString));
    }
}
