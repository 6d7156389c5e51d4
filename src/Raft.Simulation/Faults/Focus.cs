using Raft.Simulation.Engine;

namespace Raft.Simulation.Faults;

/// <summary>A kind of aimed faults.</summary>
/// <param name="Trigger">What they wait for.</param>
/// <param name="PerSecond">How many begin to wait in a second, on average.</param>
/// <param name="Kinds">Their kinds; null for any.</param>
internal sealed record Tactic(Trigger Trigger, double PerSecond, FaultKind[]? Kinds = null);

/// <summary>
/// What a targeted run concentrates on. Some of its tactics provoke changes, and the others strike while these happen.
/// </summary>
/// <param name="Tactics">The aimed faults.</param>
/// <param name="ChangesMembers">Whether operators change the members.</param>
/// <param name="NeedsSnapshots">Whether snapshots must be frequent.</param>
/// <param name="NeedsLoad">Whether many commands must commit, so that clients are busy and other faults are rare.</param>
internal sealed record Focus(Tactic[] Tactics, bool ChangesMembers = false, bool NeedsSnapshots = false, bool NeedsLoad = false)
{
    /// <summary>Faults that take a node out for a while. A kind that is named twice is drawn twice as often.</summary>
    public static readonly FaultKind[] Outages =
    [
        FaultKind.Partition, FaultKind.Partition, FaultKind.Partition, FaultKind.OneWayPartition, FaultKind.Crash,
        FaultKind.Crash, FaultKind.Pause, FaultKind.StalledDisk,
    ];

    private static readonly FaultKind[] Losses = [FaultKind.BlankDisk, FaultKind.TruncatedJournal, FaultKind.RolledBackJournal];

    private static readonly Focus Roles = new(
    [
        new(Trigger.AppendsAsLeader, 0.4, Outages),
        new(Trigger.AppendsAsLeader, 0.15, [FaultKind.LeadershipTransfer]),
        new(Trigger.CommitsAsLeader, 0.2),
        new(Trigger.IsElected, 0.25),
        new(Trigger.Campaigns, 0.1),
        new(Trigger.Votes, 0.1),
        new(Trigger.TransfersLeadership, 0.1),
        new(Trigger.StepsDown, 0.1),
        new(Trigger.TruncatesItsLog, 0.1),
        new(Trigger.Starts, 0.05),
        new(Trigger.PromisesToBootstrap, 0.3),
    ]);

    private static readonly Focus Members = new(
        [
            new(Trigger.CommitsAsLeader, 1.5, [FaultKind.MemberChange]),
            new(Trigger.IsElected, 0.5, [FaultKind.MemberChange]),
            new(Trigger.ChangesItsMembers, 0.4, Outages),
            new(Trigger.ChangesItsMembers, 0.1),
            new(Trigger.AppendsAsLeader, 0.15, Outages),
        ],
        ChangesMembers: true);

    private static readonly Focus Snapshots = new(
        [
            new(Trigger.AppendsAsFollower, 0.15, Outages),
            new(Trigger.AppendsAsFollower, 0.25, Losses),
            new(Trigger.SavesPartOfSnapshot, 0.15),
            new(Trigger.CompletesSnapshot, 0.15),
            new(Trigger.ReceivesPartOfSnapshot, 0.2),
            new(Trigger.ReceivesPartOfSnapshot, 0.2, [FaultKind.SlowDisk, FaultKind.StalledDisk]),
            new(Trigger.AppendsAsLeader, 0.05, Outages),
        ],
        NeedsSnapshots: true,
        NeedsLoad: true);

    /// <summary>A follower, a disk or a state machine falls behind, and queues reach their limits.</summary>
    private static readonly Focus Backlogs = new(
        [
            new(Trigger.AppendsAsFollower, 0.2, Outages),
            new(Trigger.CommitsAsLeader, 0.4, [FaultKind.SlowStateMachine, FaultKind.SlowStateMachine, FaultKind.SlowDisk]),
            new(Trigger.AppendsAsLeader, 0.1, [FaultKind.StalledDisk, FaultKind.FullDisk]),
        ],
        NeedsLoad: true);

    /// <summary>Some bugs need two changes at once.</summary>
    private static readonly Focus Everything = new(
        [.. new[] { Roles, Members, Snapshots }.SelectMany(f => f.Tactics).Select(t => t with { PerSecond = t.PerSecond / 2 })],
        ChangesMembers: true);

    public static Focus Draw(SeededRandom random) => random.Next(20) switch
    {
        < 7 => Roles,
        < 11 => Members,
        < 15 => Snapshots,
        < 18 => Backlogs,
        _ => Everything,
    };
}
