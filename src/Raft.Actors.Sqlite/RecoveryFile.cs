using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;

namespace Raft.Actors.Sqlite;

/// <summary>
/// The file in which <c>raft recover</c> asks a service for a recovery, which needs the service's state machines. One file
/// decides for all groups at once. It names the clusters that it replaces, so it can stay when they are replaced.
/// </summary>
internal static class RecoveryFile
{
    private const string Name = "recovery";

    /// <summary>Replaces the file. It is durable when the method returns.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public static void Write(string folder, ClusterRecovery recovery) => FileSync.Replace(
        Path.Combine(folder, Name),
        $"cluster {recovery.Cluster}\nnode {recovery.Node}\nothers {string.Join(' ', recovery.Others)}\n"
        + $"former {string.Join(' ', recovery.Former!)}\n");

    /// <summary>Returns the recovery that a folder asks for; null for none.</summary>
    /// <exception cref="RaftConfigurationException">The file is damaged, or can't be read.</exception>
    public static ClusterRecovery? Read(string folder)
    {
        var path = Path.Combine(folder, Name);
        if (!File.Exists(path)) return null;
        try
        {
            return Parse(File.ReadAllLines(path)) is { } recovery && recovery.WhyUnsafe() is null
                ? recovery
                : throw new RaftConfigurationException(
                    $"{path} is damaged. Delete it, and run raft recover again if the service has not started since.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RaftConfigurationException($"{path} can't be read: {e.Message}", e);
        }
    }

    private static ClusterRecovery? Parse(string[] lines) =>
        lines.Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).ToArray()
            is [["cluster", var cluster], ["node", var node], ["others", .. var others], ["former", .. var former]]
            ? new ClusterRecovery(new ClusterId(cluster), [.. others.Select(other => new NodeId(other))])
            {
                Node = new NodeId(node),
                Former = [.. former.Select(id => new ClusterId(id))],
            }
            : null;
}
