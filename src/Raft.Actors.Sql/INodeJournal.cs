using Raft.Actors.Inspection;
using Raft.Actors.Protocol;

namespace Raft.Actors.Sql;

/// <summary>The journal of a process, with the events of all its groups, while the process has its data folder.</summary>
internal interface INodeJournal : IReportingJournal, IDisposable
{
    /// <summary>
    /// Why the journal may lack entries or votes that a node has acknowledged, as a clause; null if nothing is known to be
    /// missing, or every group has recorded that. The nodes start anyway with what is left.
    /// </summary>
    string? Loss { get; }

    /// <summary>HOCON that tells the plugin where the journal is.</summary>
    string Config { get; }
}

/// <summary>Opens the journals of nodes: in SQLite files or in PostgreSQL.</summary>
internal interface INodeJournals
{
    /// <summary>Verifies that journals can be opened at all, before a node chooses its data folder.</summary>
    /// <exception cref="UnusableJournalException">They can't. The message says why and what to do.</exception>
    void Require();

    /// <summary>Opens the journal of a node, and creates it if it does not exist.</summary>
    /// <param name="folder">The node's data folder, which this process holds.</param>
    /// <param name="node">The node.</param>
    /// <param name="wasThere">Whether the folder has had a journal.</param>
    /// <exception cref="UnusableJournalException">It can't be used. The message says why and what to do.</exception>
    INodeJournal Open(string folder, NodeId node, bool wasThere);

    /// <summary>
    /// Renames the journals of a cluster that is replaced, so that no node finds them when it starts with an empty data folder.
    /// Journals in data folders stay as they are.
    /// </summary>
    /// <param name="kept">The node whose journal continues; null for none.</param>
    /// <param name="successor">The new cluster, which becomes a part of the new names.</param>
    /// <returns>The nodes whose journals were renamed.</returns>
    /// <exception cref="UnusableJournalException">A process uses one of the journals, or the database failed.</exception>
    IReadOnlyList<NodeId> SetAside(NodeId? kept, ClusterId successor);

    /// <summary>Returns the SQL that does the same in another database.</summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="successor">The new cluster, which becomes a part of the new names.</param>
    /// <returns>Null if an empty data folder is enough.</returns>
    string? SetAsideStatement(IReadOnlyList<NodeId> nodes, ClusterId successor);
}
