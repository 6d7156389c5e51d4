using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Postgres;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Raft.Programs.Logging;

namespace Raft.Host.Hosting;

/// <summary>Opens only folders that are new or have the program's group. Others are refused before anything changes.</summary>
internal sealed class OwnJournals(INodeJournals journals, GroupId group) : INodeJournals
{
    /// <exception cref="RaftConfigurationException">The folder is not the group's. Replicas must not just skip it.</exception>
    public INodeJournal Open(string folder, NodeId node, bool wasThere)
    {
        string[] names = [.. JournalMarks.GroupsIn(folder), .. JournalMarks.GroupsIn(PostgresMarks.FolderIn(folder))];
        if (!wasThere && names.Length > 0)
            throw new RaftConfigurationException($"{folder} is the data folder of a service, since it has a journal and no "
                + "file node-id. Set RAFT_DATA to another one: raft node would overwrite the service's state.");
        var groups = JournalSetup.GroupsIn(names, node.Value);
        if (groups.FirstOrDefault(name => name != group.Value) is not { } other) return journals.Open(folder, node, wasThere);
        if (!groups.Contains(group.Value))
            throw new RaftConfigurationException($"The data folder {folder} has the group {other}, not {group}. If your data is "
                + $"in {other}, set RAFT_GROUP to that. If not, move the folder away, and repeat any restore with RAFT_GROUP.");
        ProgramLog.Warn($"The folder also has the group {other}. If keys are missing and it is not a service's, set RAFT_GROUP.");
        return journals.Open(folder, node, wasThere);
    }
}
