using Akka.Hosting;
using Raft.Actors.Backups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Sql;

/// <summary>The journals of a service's nodes while it is stopped: in SQLite files or in PostgreSQL.</summary>
internal interface IServiceJournals
{
    /// <summary>Makes the service's call for the journal with this folder.</summary>
    void AddTo(AkkaConfigurationBuilder akka, string folder);

    /// <summary>Returns the journals of the node that has a folder, which this process holds, ordered by name.</summary>
    /// <exception cref="UnusableJournalException">They can't be read.</exception>
    IReadOnlyList<JournalOwner> OwnersIn(string folder);

    /// <summary>
    /// Renames the journals of a cluster that is replaced, so that no node finds them when it starts with an empty data folder.
    /// Journals in data folders stay as they are.
    /// </summary>
    /// <param name="groups">The groups that are replaced.</param>
    /// <param name="members">The members of the new cluster.</param>
    /// <param name="kept">The node whose journals continue; null for none.</param>
    /// <param name="successor">The new cluster, which becomes a part of the new names.</param>
    /// <returns>The nodes whose journals were renamed.</returns>
    /// <exception cref="UnusableJournalException">A process uses one of the journals, or the database failed.</exception>
    IReadOnlyList<NodeId> SetAside(
        IReadOnlyList<GroupJournal> groups, IReadOnlyList<NodeId> members, NodeId? kept, ClusterId successor);

    /// <summary>Returns the SQL that does the same in another database; null if an empty data folder is enough.</summary>
    string? SetAsideStatement(IReadOnlyList<GroupJournal> groups, IReadOnlyList<NodeId> nodes, ClusterId successor);
}
