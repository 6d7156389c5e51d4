using Akka.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;

namespace Raft.Actors.Sql;

/// <summary>The folder of a service's journal.</summary>
internal static class ServiceFolder
{
    /// <summary>The folder inside it in which a restore writes.</summary>
    public const string UnfinishedRestore = "restore.unfinished";

    /// <summary>The file by which <c>raft node</c> knows a folder as its own.</summary>
    public const string NodeIdFile = "node-id";

    /// <summary>Up to 0.4, <c>raft node</c> also left that file in a service's folder, and would open it again.</summary>
    public static void Claim(string? path)
    {
        if (path is not null) File.Delete(Path.Combine(path, NodeIdFile));
    }

    /// <summary>
    /// Returns a folder inside a data folder that has a node's data, whatever it is called; null if none has. A node that finds
    /// no data where its settings lead must not begin empty while there is one.
    /// </summary>
    /// <param name="data">The data folder, which need not exist.</param>
    /// <param name="node">The node; null for one that takes its id from its data.</param>
    /// <param name="ownerOf">Returns whose data a folder has; null for nobody's.</param>
    public static string? FindOverlooked(string data, string? node, Func<string, string?> ownerOf) => Directory.Exists(data)
        ? Directory.GetDirectories(data).Order(StringComparer.Ordinal)
            .FirstOrDefault(folder => ownerOf(folder) is { } owner && (node is null || owner == node))
        : null;

    /// <summary>Gives the groups of a service what the commands of <c>raft</c> have left in its folder.</summary>
    /// <exception cref="RaftConfigurationException">A restore was cut off, or the recovery can't be read.</exception>
    public static void AddTo(AkkaConfigurationBuilder builder, string path)
    {
        if (Directory.Exists(Path.Combine(path, UnfinishedRestore)))
            throw new RaftConfigurationException($"A restore into {path} was cut off. Empty the folder, and restore again.");
        if (RecoveryFile.Read(path) is { } recovery) builder.AddSetup(new RecoverySetup(recovery));
    }
}

/// <summary>What a folder has of a group.</summary>
/// <param name="Name">The group's id.</param>
/// <param name="Status">Its cluster and the end of its log; null if its journal is of no use.</param>
/// <param name="Problem">Why it is, as a clause; otherwise null.</param>
internal sealed record StoredGroup(string Name, NodeStatus? Status, string? Problem);
