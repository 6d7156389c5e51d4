using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>Checks that the databases in which nodes keep their journals work, commit durably, and are fast enough.</summary>
internal static class DatabaseRule
{
    /// <summary>The diagnostics of a database begin with it in place of a folder.</summary>
    public const string Product = "PostgreSQL";

    private static readonly Topic Subject = new("database");

    public static IEnumerable<Finding> Check(ClusterFacts facts)
    {
        var nodes = facts.Diagnostics.Where(e => e.Disk is { } disk && IsDatabase(disk)).ToArray();
        var findings = nodes.SelectMany(e => Look(e, e.Disk!, facts.Names)).ToList();
        var commits = nodes.SelectMany(e => e.Disk!.SyncMicroseconds).ToArray();
        if (findings.Count == 0 && commits.Length > 0)
            findings.Add(Subject.Ok($"PostgreSQL commits durably. {SyncSpeed.Describe("commit", commits)}"));
        return findings;
    }

    /// <summary>Returns whether a journal is in a database and not on the node's own disk.</summary>
    public static bool IsDatabase(DiskDiagnostics disk) =>
        disk.Folder.StartsWith(Product, StringComparison.Ordinal);

    private static IEnumerable<Finding> Look(NodeDiagnostics node, DiskDiagnostics disk, SettingNames names)
    {
        if (disk.Problem is { } problem)
            yield return Subject.About(node.NodeId).Problem(
                $"{node.NodeId} {problem}",
                "This node is down until the database works, and then starts automatically. Check the server.");
        if (disk.JournalMode.Contains(" off", StringComparison.Ordinal))
            yield return Subject.About(node.NodeId).Problem(
                $"{disk.Folder}, which holds the journal of {node.NodeId}, has {disk.JournalMode}: a power failure can lose "
                + "acknowledged writes.",
                "Set fsync = on and synchronous_commit = on, and reload the server's configuration.");
        if (SyncSpeed.Check(Subject, node, disk, "Give PostgreSQL a faster disk", names) is { } speed) yield return speed;
    }
}
