using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>
/// Diagnoses all groups of a service. The processes are measured once, through the first group, and a finding that several groups
/// share is reported once.
/// </summary>
internal static class ServiceDiagnosis
{
    private static readonly Topic Subject = new("groups");

    /// <returns>The facts about the first group, and the findings, worst first.</returns>
    public static async Task<(ClusterFacts Facts, IReadOnlyList<Finding> Findings)> RunAsync(
        IReadOnlyList<ServedGroup> groups, IReadOnlyList<GroupId> unused, CancellationToken cancellationToken)
    {
        // An unused group of the catalogue has no node here, which is no fault of this process.
        groups = [.. groups.ExceptBy(unused, group => group.Id)];
        var measured = Diagnosis.MeasureAsync(groups[0].Require(), cancellationToken);
        var facts = await Task.WhenAll(groups.Select(group => GatherAsync(group, measured, cancellationToken)))
            .ConfigureAwait(false);
        var first = facts[0]!;
        Finding[] ofUnused = unused.Count == 0 ? [] : [Unused(unused, first)];
        if (groups.Count == 1) return (first, [.. Diagnosis.Of(first).Concat(ofUnused).OrderByDescending(f => f.Severity)]);
        var ofGroups = groups.Zip(facts, (group, seen) => (group.Name, seen is null ? [Absent(group, first)] : Shown(seen)));
        var all = Merge([.. ofGroups]).Concat(Diagnosis.OfProcessesIn(first)).Concat(ofUnused);
        return (first, [.. all.OrderByDescending(f => f.Severity)]);
    }

    /// <summary>A monitor for each of a thousand groups would cost more than its history is worth.</summary>
    private static async Task<ClusterFacts?> GatherAsync(
        ServedGroup served, Task<IReadOnlyList<NodeDiagnostics>> measured, CancellationToken cancellationToken)
    {
        if (served.Reached is not { } group) return null;
        var transitions = served.IsMonitored ? group.Monitor.Current.Transitions : [];
        return await Diagnosis.GatherAsync(group, measured, transitions, cancellationToken).ConfigureAwait(false);
    }

    private static Finding[] Shown(ClusterFacts facts) =>
        [.. Diagnosis.OfGroupIn(facts).Where(f => f.Severity != Severity.Ok || f.Subject == BackupRule.Name)];

    private static Finding Unused(IReadOnlyList<GroupId> groups, ClusterFacts first) => Subject.About(first.SeenFrom).Warning(
        $"The program does not name {string.Join(", ", groups)}, so backups lack that data.",
        "Deploy a program that names it again; or drop it with raft groups drop, and remove it from UnusedGroups.");

    private static Finding Absent(ServedGroup group, ClusterFacts first) => Subject.About(first.SeenFrom).Warning(
        $"{first.SeenFrom} can't run the group: {group.Problem}.",
        "Remove the cause and restart it. Until then, ask another process about this group.");

    private static IEnumerable<Finding> Merge((string Name, Finding[] Findings)[] groups)
    {
        var merged = groups.SelectMany(group => group.Findings, (group, finding) => (group.Name, finding))
            .GroupBy(one => one.finding, one => one.Name)
            .Select(same => same.Key.Subject == BackupRule.Name ? same.Key : same.Key with { Groups = [.. same] });
        var well = groups.Count(group => group.Findings.All(f => f.Severity < Severity.Warning || f.Subject == BackupRule.Name));
        var what = $"{well} of {groups.Length} groups have a leader and all their members, and are up to date.";
        return well == 0 ? merged : merged.Append(Subject.Ok(what));
    }
}
