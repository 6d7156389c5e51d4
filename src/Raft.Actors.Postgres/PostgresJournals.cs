using Raft.Actors.Protocol;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>Keeps the journals of all nodes in one PostgreSQL database.</summary>
/// <param name="database">The database.</param>
/// <param name="nameOf">Returns the name of a node's journal in it.</param>
/// <param name="host">The process.</param>
internal sealed class PostgresJournals(PostgresDatabase database, Func<NodeId, string> nameOf, JournalHost host) : INodeJournals
{
    /// <summary>How long the session of a node that has just been stopped may take to end.</summary>
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    public void Require() => database.Require(host);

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

    /// <inheritdoc/>
    public IReadOnlyList<NodeId> SetAside(NodeId? kept, ClusterId successor) => database.Try<NodeId[]>(host, () =>
    {
        // The name of a journal ends with that of its node.
        var prefix = nameOf(new NodeId(""));
        using var session = new PostgresSession(database.OpenForWriting());
        var journals = session.NamesWith(prefix).Where(name => name != prefix + kept).ToArray();
        SetAside(database, session, journals, successor);
        return [.. journals.Select(name => new NodeId(name[prefix.Length..]))];
    });

    /// <inheritdoc/>
    public string SetAsideStatement(IReadOnlyList<NodeId> nodes, ClusterId successor) =>
        StatementFor(nodes.Select(nameOf), successor);

    /// <summary>Renames journals, all or none.</summary>
    /// <exception cref="UnusableJournalException">A process uses one of them.</exception>
    public static void SetAside(PostgresDatabase database, PostgresSession session, string[] journals, ClusterId successor)
    {
        if (journals.FirstOrDefault(name => !session.TryLock(name, LockTimeout)) is { } used)
            throw new UnusableJournalException(
                $"A process at {session.HolderOf(used)?.Address ?? "an unknown address"} uses the journal {used} in "
                + $"{database.Name}. Stop all nodes of the old cluster first; nothing was changed.");
        session.Rename(journals, Before(successor));
    }

    /// <summary>Returns the SQL that renames journals.</summary>
    public static string StatementFor(IEnumerable<string> journals, ClusterId successor) =>
        $"UPDATE {PostgresDatabase.Table} SET persistence_id = '{Before(successor)}' || persistence_id "
        + $"WHERE persistence_id IN ({string.Join(", ", journals.Select(name => $"'{name}'"))});";

    private static string Before(ClusterId successor) => $"before-{successor}/";
}
