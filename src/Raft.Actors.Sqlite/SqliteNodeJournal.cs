using System.Collections.Concurrent;
using Microsoft.Data.Sqlite;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>An open journal in a SQLite file, as the groups and the plugin of its ActorSystem see it.</summary>
/// <param name="file">The file.</param>
/// <param name="keeper">Its keeper, which this object owns.</param>
internal sealed class SqliteNodeJournal(JournalFile file, JournalKeeper keeper) : INodeJournal
{
    private readonly ConcurrentDictionary<string, bool> _nodes = new();

    /// <summary>What the journal says about its disk.</summary>
    public JournalHealth Health => keeper.Health;

    public string? Loss => keeper.Loss;

    public string? Damage => keeper.Damage;

    public string? WhyReadOnly => Health.WhyReadOnly;

    public bool IsOnReserve => Health.IsOnReserve;

    public string? Failure => Health.Failure;

    public IDiskProbe Disk { get; } = new SharedProbe(new DiskProbe(Path.GetDirectoryName(file.Path)!, file, keeper).Measure);

    public string Config => ConfigOf(file);

    /// <summary>Returns HOCON that names a file.</summary>
    public static string ConfigOf(JournalFile file) =>
        $"akka.persistence.journal.sql.connection-string = {HoconText.Quoted(file.ConnectionString)}";

    public string? Join(string persistenceId)
    {
        _nodes[persistenceId] = true;
        return keeper.Losses.Join(persistenceId);
    }

    /// <summary>Returns whether a persistent actor is the node of a group, and not one of the service's own.</summary>
    public bool IsNode(string persistenceId) => _nodes.ContainsKey(persistenceId);

    /// <summary>An event is durable.</summary>
    public void OnWritten(string persistenceId) => keeper.Losses.OnWritten(persistenceId);

    /// <summary>Closes the journal cleanly.</summary>
    public void Dispose()
    {
        keeper.Dispose();
        SqliteConnection.ClearPool(new SqliteConnection(file.ConnectionString));
    }
}
