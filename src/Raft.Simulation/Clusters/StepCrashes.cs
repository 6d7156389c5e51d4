using Raft.Simulation.Engine;
using Raft.Simulation.Faults;

namespace Raft.Simulation.Clusters;

/// <summary>Crashes processes right after they have made a step of a protocol, and counts the crashes of each step.</summary>
/// <param name="world">The world.</param>
internal sealed class StepCrashes(SimulatedWorld world)
{
    private const double Crashing = 0.15;
    private const double CrashingAgain = 0.005;

    private static readonly TimeSpan LongestRestart = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LatestCrash = TimeSpan.FromMilliseconds(10);

    private readonly SeededRandom _random = world.Random("crashes after steps");
    private readonly SortedDictionary<ProtocolStep, long> _crashes = [];
    private bool _wasLate;

    /// <summary>When the last process must have restarted.</summary>
    public required TimeSpan End { get; set; }

    /// <summary>When the process of the last crash starts again.</summary>
    public TimeSpan LastRestart { get; private set; }

    public IEnumerable<KeyValuePair<string, long>> Counts =>
        _crashes.Select(step => KeyValuePair.Create(NameOf(step.Key), step.Value));

    /// <summary>Returns the name under which the crashes after a step are counted.</summary>
    public static string NameOf(ProtocolStep step) =>
        $"crashes after{string.Concat(step.ToString().Select(c => char.IsUpper(c) ? $" {char.ToLowerInvariant(c)}" : $"{c}"))}";

    /// <summary>A step that was hit already is hit less often, so that the frequent ones leave time for the others.</summary>
    public void After(ProtocolStep step, NodeMachine node)
    {
        var down = _random.Between(LatestCrash, LongestRestart);

        // Among other faults a backup seldom gets this far, so these steps are hit afterwards, too. That happens only once,
        // because the run must then show that a backup succeeds.
        var mayBeLate = End > TimeSpan.Zero && step is ProtocolStep.BackupSnapshotTaken or ProtocolStep.BackupPartRead;
        var isLate = world.Loop.Now + (2 * down) >= End;
        if ((isLate && (!mayBeLate || _wasLate)) || node.Host.Process is not { } process) return;
        if (!_random.Chance(_crashes.ContainsKey(step) ? CrashingAgain : Crashing)) return;
        _wasLate |= isLate;
        world.Loop.Schedule(_random.Between(TimeSpan.Zero, LatestCrash), () =>
        {
            if (process.IsDead) return;
            _crashes[step] = _crashes.GetValueOrDefault(step) + 1;
            LastRestart = world.Loop.Now + down;
            world.OnFault(new Fault(FaultKind.Crash, world.Loop.Now, down, [node.Number], 0));
            node.Host.Crash($"crash after the step {step}");
            world.Loop.Schedule(down, () => node.Host.Start("restart"));
        });
    }
}

/// <summary>The steps of the protocols that span several processes or groups, each protocol in its order.</summary>
internal enum ProtocolStep
{
    GroupDeclared,
    FirstReplicaStarted,

    MoveBegun,
    NewReplicaStarted,
    ChangeRequested,
    LearnerAdded,
    JointConsensusEntered,
    VotersChanged,
    PlacementRecorded,
    OldReplicaStopped,
    DeletionBegun,
    JournalDeleted,

    DepartureReported,

    TransferRequested,

    SlotsPrepared,
    HandoffBegun,
    HandoffPartCopied,
    SlotsArrived,
    HandoffFinished,

    BackupHoldAnswered,
    BackupSnapshotTaken,
    BackupPartRead,

    SystemRecoveryRequested,
    SystemSurvivorRestarted,
    SystemJournalEmptied,
    RecoveryRecorded,
    SurvivorRestarted,
}
