using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Raft.Programs.Configuration;
using Raft.Programs.Logging;

namespace Raft.Host.Hosting;

/// <summary>
/// The <see cref="ReplicaFolders"/> of the program. Replicas prefer the folders of voters, and skip those that they can't use.
/// </summary>
internal static class SharedDataFolder
{
    /// <summary>
    /// Takes a free folder <c>n1</c>, <c>n2</c>, …: if possible that of a voter, lowest number first. Skips folders that can't be
    /// used, with a warning. If no folder is free, creates the next one.
    /// </summary>
    /// <param name="root">The shared folder.</param>
    /// <param name="before">The node that this process ran before, which is preferred; null if it ran none.</param>
    /// <param name="journals">Where the journals are; null for SQLite files in the folders.</param>
    /// <exception cref="StartupException">The shared folder can't be used. The message says why and what to do.</exception>
    public static DataFolder Claim(string root, NodeId? before, INodeJournals? journals = null)
    {
        var voters = new VotersFile(root).Read();
        return ProgramJournals.Try(() => ReplicaFolders.Claim(
            root,
            nodes => nodes.OrderBy(node => voters.Contains(node.Value) ? 0 : 1).ThenBy(node => node == before ? 0 : 1),
            node => OpenUsable(root, node, journals, ProgramLog.Warn),
            node => DataFolder.OpenIfFree(Path.Combine(root, node.Value), node, journals)));
    }

    /// <summary>
    /// Returns a voter whose folder is free and usable; null if there is none, or if the node has a vote itself.
    /// </summary>
    /// <param name="root">The shared folder.</param>
    /// <param name="self">The node that asks.</param>
    /// <param name="warn">Receives why a folder can't be used.</param>
    /// <param name="journals">Where the journals are; null for SQLite files in the folders.</param>
    /// <exception cref="StartupException">The shared folder can't be used.</exception>
    public static NodeId? FreeVoter(string root, NodeId self, Action<string> warn, INodeJournals? journals = null)
    {
        var voters = new VotersFile(root).Read();
        if (voters.Count == 0 || voters.Contains(self.Value)) return null;
        foreach (var node in Nodes(root).Where(node => voters.Contains(node.Value)))
        {
            using var folder = OpenUsable(root, node, journals, warn);
            if (folder is not null) return node;
        }

        return null;
    }

    /// <summary>Returns the nodes whose folders no process holds. Their processes are gone.</summary>
    /// <param name="root">The shared folder.</param>
    /// <exception cref="StartupException">The shared folder can't be used.</exception>
    public static IReadOnlyList<NodeId> NodesWithoutProcess(string root) =>
        [.. Nodes(root).Where(node => !IsHeld(Path.Combine(root, node.Value)))];

    private static bool IsHeld(string folder)
    {
        try
        {
            using var taken = ProgramJournals.Lock(folder);
            return taken is null;
        }
        catch (StartupException)
        {
            // Nobody knows. The process that can use the folder may run.
            return true;
        }
    }

    private static DataFolder? OpenUsable(string root, NodeId node, INodeJournals? journals, Action<string> warn)
    {
        try
        {
            return DataFolder.OpenIfFree(Path.Combine(root, node.Value), node, journals);
        }
        catch (StartupException e) when (e is not NotYetException)
        {
            warn($"Skipping the folder of {node}. {e.Message}");
            return null;
        }
    }

    private static IEnumerable<NodeId> Nodes(string root) => ProgramJournals.Try(() => ReplicaFolders.In(root));
}
