using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>Checks that the nodes are configured alike and that their configuration is sensible.</summary>
internal static class ConfigurationRule
{
    private static readonly Topic Subject = new("configuration");

    /// <summary>
    /// Settings that must match for safety: a lease is safe only if all nodes agree on them (dissertation §6.4.1).
    /// </summary>
    private static readonly string[] OfLeases =
        ["raft.pre-vote", "raft.check-quorum", "raft.max-clock-drift", "raft.election-timeout-min"];

    /// <summary>Settings that count only until the cluster is bootstrapped; from then on its log names the members.</summary>
    private static readonly string[] OfBootstrap = ["raft.members", "raft.bootstrap-expect"];

    /// <summary>Settings that must be the same on all nodes.</summary>
    private static readonly string[] Common =
    [
        .. OfLeases,
        "raft.lease-reads",
        "raft.election-timeout-max",
        "raft.heartbeat-interval",
        "raft.group",
        .. OfBootstrap,
    ];

    /// <summary>Settings that differ from node to node.</summary>
    private static readonly string[] Own = ["raft.leadership-preference", "raft.zone", "raft.machine"];

    public static IEnumerable<Finding> Check(ClusterFacts facts)
    {
        var findings = Differences(facts).Concat(facts.Diagnostics.SelectMany(node => Risks(node, facts.Names))).ToList();

        // A node that reaches no other has compared nothing, and a difference may be what keeps them apart.
        if (findings.Count == 0 && facts.Diagnostics.Count > (facts.Silent.Count > 0 ? 1 : 0))
            findings.Add(Subject.Ok("All responding nodes have the same configuration."));
        return findings;
    }

    private static IEnumerable<Finding> Differences(ClusterFacts facts)
    {
        var areLeasesOn = facts.Diagnostics.Any(e => e.Setting("raft.lease-reads") is "on" or "all");
        var ignored = facts.Members.Count > 0 ? Own.Concat(OfBootstrap) : Own;
        foreach (var key in facts.Diagnostics.SelectMany(e => e.Settings).Select(s => s.Name).Distinct().Except(ignored))
        {
            var values = facts.Diagnostics
                .Where(e => e.Setting(key) is not null)
                .GroupBy(e => e.Setting(key)!, e => e.NodeId.Value)
                .ToArray();
            if (values.Length < 2) continue;
            var severity = areLeasesOn && OfLeases.Contains(key) ? Severity.Problem
                : Common.Contains(key) ? Severity.Warning
                : Severity.Note;
            var what = string.Join("; ", values.Select(v => $"'{v.Key}' on {Sentence.List(v)}"));
            yield return Subject.Report(
                severity,
                $"{key} differs: {what}.",
                severity switch
                {
                    Severity.Problem => "With raft.lease-reads on, different values can let a deposed leader answer reads. Set "
                        + "the same value on all nodes now.",
                    Severity.Warning => "Set the same value on all nodes, restarting them one at a time.",
                    _ => "Each node uses its own value. Equal values make the cluster easier to understand.",
                });
        }
    }

    private static IEnumerable<Finding> Risks(NodeDiagnostics node, SettingNames names)
    {
        var subject = Subject.About(node.NodeId);
        if (node.Setting("raft.allow-in-memory-journal") == "on")
            yield return subject.Warning(
                $"{node.NodeId} may keep its journal in memory (raft.allow-in-memory-journal = on): "
                + "a restart loses its votes and entries.",
                "Use this setting only for tests and experiments.");
        if (node.Setting("raft.pre-vote") == "off")
            yield return subject.Note(
                $"{node.NodeId} has raft.pre-vote off: a node that returns from a partition deposes a healthy leader.",
                "Turn it on, on all nodes, unless you have a reason not to.");
        if (node.Setting("raft.check-quorum") == "off")
            yield return subject.Note(
                $"{node.NodeId} has raft.check-quorum off: a leader that is cut off does not step down.",
                "Turn it on, on all nodes, unless you have a reason not to.");
        if (node.Time("raft.election-timeout-min") is { } min
            && node.Time("raft.heartbeat-interval") is { } heartbeat
            && min < 3 * heartbeat)
            yield return subject.Warning(
                $"{node.NodeId} has an election timeout of less than three heartbeat intervals: "
                + "one or two late heartbeats cause an election.",
                $"Raise {names.ElectionTimeoutMin}, or lower {names.HeartbeatInterval}, on all nodes.");
        if (node.Time("raft.election-timeout-min") is { } shortest && node.Time("raft.election-timeout-max") is { } longest
            && longest < 1.5 * shortest)
            yield return subject.Note(
                $"{node.NodeId} has a narrow range of election timeouts: "
                + "nodes campaign at the same time and split the vote (Raft §5.2).",
                $"Set {names.ElectionTimeoutMax} to twice {names.ElectionTimeoutMin}, on all nodes.");
    }
}
