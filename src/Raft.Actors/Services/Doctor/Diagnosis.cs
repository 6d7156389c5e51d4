using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;

namespace Raft.Actors.Doctor;

/// <summary>Diagnoses a cluster with all rules.</summary>
internal static class Diagnosis
{
    private static readonly Func<ClusterFacts, IEnumerable<Finding>>[] Rules =
    [
        AlarmRule.Check,
        LimitsRule.CheckNodes,
        LimitsRule.CheckProcesses,
        LeaderRule.Check,
        MembersRule.Check,
        ClusterRule.Check,
        ElectionsRule.Check,
        ConnectivityRule.Check,
        LinksRule.Check,
        TlsRule.Check,
        ReplicationRule.Check,
        SnapshotRule.Check,
        BackupRule.Check,
        StoreRule.Check,
        DiskRule.Check,
        DatabaseRule.Check,
        ConfigurationRule.Check,
        TimingRule.Check,
        ClockRule.Check,
        VersionRule.Check,
        AkkaRule.Check,
    ];

    /// <summary>The rules whose findings are the same for all groups of the processes.</summary>
    private static readonly Func<ClusterFacts, IEnumerable<Finding>>[] OfProcesses =
    [
        ConnectivityRule.Check, LinksRule.Check, TlsRule.Check, DiskRule.Check, DatabaseRule.Check, ConfigurationRule.Check,
        TimingRule.Check, ClockRule.Check, VersionRule.Check, AkkaRule.Check, LimitsRule.CheckProcesses, StoreRule.Check,
    ];

    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The diagnostics of a node measure for up to two seconds.</summary>
    private static readonly TimeSpan DiagnosticsTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Collects the facts that are available within a few seconds, whichever nodes are down. Changes nothing.</summary>
    public static Task<ClusterFacts> GatherAsync(IRaftGroup group, CancellationToken cancellationToken) =>
        GatherAsync(group, MeasureAsync(group, cancellationToken), group.Monitor.Current.Transitions, cancellationToken);

    /// <summary>Collects the diagnostics of the processes of a group's nodes.</summary>
    public static Task<IReadOnlyList<NodeDiagnostics>> MeasureAsync(IRaftGroup group, CancellationToken cancellationToken) =>
        group.Inspection.DiagnoseAllAsync(DiagnosticsTimeout, cancellationToken);

    /// <summary>Collects the facts about a group whose processes are being measured.</summary>
    public static async Task<ClusterFacts> GatherAsync(
        IRaftGroup group,
        Task<IReadOnlyList<NodeDiagnostics>> diagnostics,
        IReadOnlyList<NodeTransition> transitions,
        CancellationToken cancellationToken)
    {
        var first = await group.GetClusterAsync(StatusTimeout, cancellationToken).ConfigureAwait(false);
        var later = IsAnybodyBehind(first) ? LookAgainAsync(group, cancellationToken) : null;
        var isPlaced = group is RaftGateway { IsPlaced: true } or RaftGroup { IsPlaced: true };
        return new ClusterFacts(
            group.Self,
            later is null ? first : await later.ConfigureAwait(false),
            await diagnostics.ConfigureAwait(false),
            AkkaView.Of(group.Inspection.System),
            transitions,
            group.Inspection.System.Scheduler.Now)
        {
            Names = SettingNames.Of(group.Inspection.System),
            SystemName = group.Inspection.System.Name,
            Earlier = later is null ? [] : first,
            UsesAkkaCluster = group.Inspection.UsesAkkaCluster,
            FreshStart = group.Inspection.FreshStartAdvice,
            OwnLimits = group.Inspection.NearlyFullLimits,
            OwnWorkAlarms = isPlaced ? RunningGroups.Of(group.Inspection.System).AlarmsWithoutNode() : [],
            IsPlaced = isPlaced,
        };
    }

    /// <summary>Returns whether a node lacks committed entries, so that a second look shows whether it catches up.</summary>
    private static bool IsAnybodyBehind(IReadOnlyList<NodeView> seen) =>
        ClusterView.FindLeader(seen) is { } leader
        && seen.Any(s => s.Status is { } status && status.LastLogIndex < leader.CommitIndex);

    private static async Task<IReadOnlyList<NodeView>> LookAgainAsync(IRaftGroup group, CancellationToken cancellationToken)
    {
        await Pause.ForAsync(LookInterval, cancellationToken).ConfigureAwait(false);
        return await group.GetClusterAsync(StatusTimeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the findings of all rules, worst first.</summary>
    public static IReadOnlyList<Finding> Of(ClusterFacts facts) => [.. Check(Rules, facts).OrderByDescending(f => f.Severity)];

    /// <summary>Returns the findings that are about the processes, whatever groups they have.</summary>
    public static IEnumerable<Finding> OfProcessesIn(ClusterFacts facts) => Check(OfProcesses, facts);

    /// <summary>Returns all other findings.</summary>
    public static IEnumerable<Finding> OfGroupIn(ClusterFacts facts) => Check(Rules.Except(OfProcesses), facts);

    private static IEnumerable<Finding> Check(IEnumerable<Func<ClusterFacts, IEnumerable<Finding>>> rules, ClusterFacts facts) =>
        rules.SelectMany(rule => rule(facts)).Select(finding => finding with
        {
            What = facts.Names.Spell(finding.What),
            Advice = finding.Advice is { } advice ? facts.Names.Spell(advice) : null,
        });
}
