using Raft.Actors.Configuration;
using Raft.Actors.Formatting;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Doctor;

/// <summary>Checks that the disks are fast enough, have free space, and do not lose what was synced.</summary>
internal static class DiskRule
{
    /// <summary>The required journal mode. In any other mode a power failure can lose acknowledged writes.</summary>
    public const string SafeMode = "wal, synchronous 2";

    private const long Mebibyte = 1024 * 1024;
    private const long Little = 1024 * Mebibyte;
    private const long VeryLittle = 100 * Mebibyte;
    private static readonly Topic Subject = new("disk");

    /// <summary>The SQLite journal empties a write-ahead log of this size, unless a reader is in the way.</summary>
    internal const long LongLog = 32 * Mebibyte;

    public static IEnumerable<Finding> Check(ClusterFacts facts)
    {
        var disks = facts.Diagnostics.Where(e => e.Disk is { } disk && !DatabaseRule.IsDatabase(disk)).ToArray();
        var findings = disks.SelectMany(e => Look(e, e.Disk!, facts.Names)).ToList();
        var syncs = disks.SelectMany(e => e.Disk!.SyncMicroseconds).ToArray();
        if (findings.Count == 0 && syncs.Length > 0)
            findings.Add(Subject.Ok($"Every disk has free space. {SyncSpeed.Describe("synced write", syncs)}"));
        return findings;
    }

    private static IEnumerable<Finding> Look(NodeDiagnostics node, DiskDiagnostics disk, SettingNames names)
    {
        if (disk.Problem is { } problem)
            yield return Subject.About(node.NodeId).Problem(
                $"{node.NodeId}: {problem}",
                "It serves reads and recovers automatically once its disk accepts writes again. Check its log.");
        if (disk.JournalDamage is { } damage)
            yield return Subject.About(node.NodeId).Problem(
                $"The journal of {node.NodeId} is damaged: {damage}.", DamagedJournal.WhileRunning(node.NodeId));
        if (disk.Folder.Length == 0) yield break;
        if (Room(node, disk) is { } room) yield return room;
        if (disk.JournalMode is { Length: > 0 } mode && mode != SafeMode)
            yield return Subject.About(node.NodeId).Problem(
                $"{node.NodeId} writes its journal in mode '{mode}': a power failure can lose acknowledged writes.",
                $"The mode must be '{SafeMode}'. If {disk.Folder} is on a network drive, stop the node and move its "
                + $"{names.Data} to a local disk.");
        if (disk.JournalLogBytes > LongLog)
            yield return Subject.About(node.NodeId).Warning(
                $"The write-ahead log of {node.NodeId}'s journal has grown to {Readable.Bytes(disk.JournalLogBytes)}. Another "
                + "program keeps the journal open for reading.",
                $"Stop that program; `lsof {disk.Folder}/journal.db` names it. Do not delete the file: the node then shrinks "
                + "it.");
        if (SyncSpeed.Check(Subject, node, disk, $"Move its {names.Data} to a faster disk", names) is { } speed)
            yield return speed;
    }

    private static Finding? Room(NodeDiagnostics node, DiskDiagnostics disk)
    {
        var severity = disk.FreeBytes < VeryLittle || disk.FreeBytes < disk.TotalBytes / 100 ? Severity.Problem
            : disk.FreeBytes < Little || disk.FreeBytes < disk.TotalBytes / 20 ? Severity.Warning
            : Severity.Ok;
        return severity == Severity.Ok ? null : Subject.About(node.NodeId).Report(
            severity,
            $"{node.NodeId} has {Readable.Bytes(disk.FreeBytes)} of {Readable.Bytes(disk.TotalBytes)} free at {disk.Folder}; "
            + $"its journal takes {Readable.Bytes(disk.JournalBytes)}.",
            "Free up space outside the data folder, or enlarge the disk. Unless other files have filled it, you can also delete "
                + "unused items through the API. A node whose disk is full accepts only deletions.");
    }
}
