using Raft.Actors.Formatting;
using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>Checks that the automatic backups keep up. Only the nodes of a service's first group report on them.</summary>
internal static class BackupRule
{
    public const string Name = "backups";

    private static readonly Topic Subject = new(Name);
    private static readonly TimeSpan WarningAge = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ProblemAge = TimeSpan.FromMinutes(10);

    public static IEnumerable<Finding> Check(ClusterFacts facts)
    {
        if (facts.Cluster?.IsDrill() == true)
            yield return Subject.Note(
                "This cluster is a drill: it delivers no effects or messages, and runs no reminders or backups.",
                "Keep real clients away from it. It stays a drill; only a restore without --drill can replace a service.");

        // A follower may have missed the news, and one that knows no point only counts the time since its start.
        var nodes = facts.Members.Where(facts.TakesPart).Select(member => facts.ViewOf(member)!.Status!).ToArray();
        var backup = facts.Leader?.Backup
            ?? nodes.Select(node => node.Backup).OfType<BackupStatus>().MinBy(one => (one.Oldest is null, one.Age));
        if (backup is null) yield break;
        yield return Judge(backup);
        foreach (var warning in nodes.Select(node => node.Backup?.Warning).OfType<string>().Distinct())
            yield return Subject.Warning(warning, "See docs/operate/troubleshoot.md#the-backups-have-an-alarm.");
        foreach (var node in nodes.Where(node => node.Backup is null))
            yield return Subject.About(node.NodeId).Warning(
                $"{node.NodeId} has no automatic backups, so they stop while it leads.",
                "Give all nodes the same version and backup settings, and restart them one at a time.");
    }

    private static Finding Judge(BackupStatus backup)
    {
        var age = backup.Age < TimeSpan.FromSeconds(1) ? "under a second" : Readable.Duration(backup.Age);
        var what = backup.Oldest is null
            ? $"No restorable point at {backup.Address} is known after {age}."
            : $"The last restorable point at {backup.Address} is {age} old.";
        if (backup.Problem is null && backup.Age <= WarningAge)
            return backup.Oldest is null ? Subject.Note(what) : Subject.Ok(what);
        return Subject.Report(
            backup.Age > ProblemAge ? Severity.Problem : Severity.Warning,
            $"{what} {backup.Problem}".TrimEnd(),
            "Check that all groups have a leader, and that all nodes can read, write and delete at the address; a large base "
            + "also takes time. The nodes keep trying, so add space instead of deleting objects. Until then, raft backup writes "
            + "a file.");
    }
}
