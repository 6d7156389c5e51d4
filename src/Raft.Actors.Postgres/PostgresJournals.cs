using Raft.Actors.Protocol;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>Keeps the journals of all nodes in one PostgreSQL database.</summary>
/// <param name="database">The database.</param>
/// <param name="nameOf">Returns the name of a node's journal in it.</param>
/// <param name="host">The process.</param>
internal sealed class PostgresJournals(PostgresDatabase database, Func<NodeId, string> nameOf, JournalHost host) : INodeJournals
{
    /// <inheritdoc/>
    public INodeJournal Open(string folder, NodeId node, bool wasThere) =>
        PostgresMonitor.Begin(database, nameOf(node), folder, host);

    /// <summary>Refuses a database without events of a node. Opening it would mark them as lost in the node's folder.</summary>
    /// <exception cref="UnusableJournalException">It has none, or can't be read.</exception>
    public void RequireEventsOf(NodeId node)
    {
        var highest = database.Try(host, () =>
        {
            using var connection = database.OpenForReading();
            return NodeRows.Highest(connection, [nameOf(node)]).Values.Sum();
        });
        if (highest == 0)
            throw new UnusableJournalException(
                $"There is no journal {nameOf(node)} in {database.Name}. Check {host.ConnectionSetting}, {host.ClusterSetting} "
                + "and the group; nothing was changed.");
    }
}
