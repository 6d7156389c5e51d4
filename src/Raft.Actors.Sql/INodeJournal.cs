using Raft.Actors.Inspection;
using Raft.Actors.Protocol;

namespace Raft.Actors.Sql;

/// <summary>The journal of a process, with the events of all its groups, while the process has its data folder.</summary>
internal interface INodeJournal : IReportingJournal, IDisposable
{
    /// <summary>HOCON that tells the plugin where the journal is.</summary>
    string Config { get; }
}

/// <summary>Opens the journals of nodes: in SQLite files or in PostgreSQL.</summary>
internal interface INodeJournals
{
    /// <summary>Opens the journal of a node, and creates it if it does not exist.</summary>
    /// <param name="folder">The node's data folder, which this process holds.</param>
    /// <param name="node">The node.</param>
    /// <param name="wasThere">Whether the folder has had a journal.</param>
    /// <exception cref="UnusableJournalException">It can't be used. The message says why and what to do.</exception>
    INodeJournal Open(string folder, NodeId node, bool wasThere);
}
