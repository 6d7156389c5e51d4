using Raft.Actors.Backups;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Postgres;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;

namespace Raft.Host.Hosting;

/// <summary>Opens only folders that are new or have the program's journal. Others are refused before anything changes.</summary>
internal sealed class OwnJournals(INodeJournals journals, GroupJournal own) : INodeJournals
{
    /// <exception cref="RaftConfigurationException">The folder is not the group's. Replicas must not just skip it.</exception>
    public INodeJournal Open(string folder, NodeId node, bool wasThere) => WhyRefused(folder, node, wasThere) is { } why
        ? throw new RaftConfigurationException(why)
        : journals.Open(folder, node, wasThere);

    private string? WhyRefused(string folder, NodeId node, bool wasThere)
    {
        var (inFile, inDatabase) = (JournalMarks.GroupsIn(folder), JournalMarks.GroupsIn(new JournalMove(folder).Target));
        if (!wasThere && inFile.Count + inDatabase.Count > 0)
            return $"{folder} is the data folder of a service, since it has a journal and no file node-id. Set RAFT_DATA to "
                + "another one: raft node would overwrite the service's state.";
        if (journals is not PostgresJournals && new JournalMove(folder).IsDone)
            return $"{folder} belongs to a node with its journal in PostgreSQL. Set RAFT_JOURNAL=postgres and "
                + "RAFT_JOURNAL_CONNECTION.";
        var groups = new JournalNames(folder, inFile.Union(inDatabase), node.Value).Groups;
        var other = groups.FirstOrDefault(name => name != own.Group.Value);
        if (other is not null && !groups.Contains(own.Group.Value))
            return $"The data folder {folder} has the group {other}, not {own.Group}. If your data is in {other}, set RAFT_GROUP "
                + "to that. If not, move the folder away, and repeat any restore with RAFT_GROUP.";
        var (names, setting) = journals is not PostgresJournals ? (inFile, "RAFT_JOURNAL_CLUSTER")
            : (inDatabase, "RAFT_CLUSTER (or RAFT_JOURNAL_CLUSTER, if the node had that)");
        return new JournalNames(folder, names, node.Value)
            .WhyOverlooked(group => group == own.Group.Value ? $"{own.JournalCluster}" : null, setting);
    }
}
