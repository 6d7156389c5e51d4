using System.Reflection;

namespace Raft.Simulation.Faults;

/// <summary>
/// The faults of a run. Each property is the probability that a fault of this kind starts within a second of virtual time; the
/// default 0 disables it. Duration, target and severity of a fault are derived from the seed.
/// </summary>
/// <example>
/// <code>
/// var options = FaultOptions.Network with { Crash = 0.1 };
/// </code>
/// </example>
public sealed record FaultOptions
{
    private const double Often = 0.03;
    private const double Seldom = 0.015;

    /// <summary>Each kind has a property of its name.</summary>
    private static readonly Dictionary<FaultKind, PropertyInfo> Properties =
        Enum.GetValues<FaultKind>().ToDictionary(kind => kind, kind => typeof(FaultOptions).GetProperty(kind.ToString())!);

    /// <summary>No faults.</summary>
    public static readonly FaultOptions None = new();

    /// <summary>All network faults.</summary>
    public static readonly FaultOptions Network = new()
    {
        Loss = Often,
        Duplication = Often,
        Delay = Often,
        Reordering = Often,
        Partition = Often,
        OneWayPartition = Seldom,
        Bridge = Seldom,
        Flapping = Seldom,
        SlowLink = Seldom,
    };

    /// <summary>All process faults.</summary>
    public static readonly FaultOptions Processes =
        new() { Crash = 2 * Often, CrashAll = Seldom, Pause = Often, SlowStateMachine = Often };

    /// <summary>All disk faults.</summary>
    public static readonly FaultOptions Disks = new()
    {
        SlowDisk = Often,
        StalledDisk = Often,
        FailingWrites = Seldom,
        RejectedWrites = Seldom,
        FalseFailures = Seldom,
        FullDisk = Often,
        UnreadableJournal = Seldom,
        DamagedJournal = Seldom,
        BlankDisk = Seldom,
        TruncatedJournal = Seldom,
    };

    /// <summary>All clock faults.</summary>
    public static readonly FaultOptions Clocks = new() { ClockDrift = Often, ClockJump = Seldom };

    /// <summary>All actions of operators.</summary>
    public static readonly FaultOptions Operators = new() { LeadershipTransfer = 2 * Often, ClonedNode = Seldom };

    /// <summary>Changes of the members, which need nodes besides those of the first cluster.</summary>
    public static readonly FaultOptions Members = new() { MemberChange = 4 * Often };

    /// <summary>Journals that return to an earlier state.</summary>
    public static readonly FaultOptions Rollbacks = new() { RolledBackJournal = 4 * Often };

    /// <summary>
    /// All faults. Only a targeted search adds <see cref="Rollbacks"/>, with which recorded seeds would lead to other runs.
    /// </summary>
    public static readonly FaultOptions All = Network.And(Processes).And(Disks).And(Clocks).And(Operators).And(Members);

    /// <summary>See <see cref="FaultKind.Loss"/>.</summary>
    public double Loss { get; init; }

    /// <summary>See <see cref="FaultKind.Duplication"/>.</summary>
    public double Duplication { get; init; }

    /// <summary>See <see cref="FaultKind.Delay"/>.</summary>
    public double Delay { get; init; }

    /// <summary>See <see cref="FaultKind.Reordering"/>.</summary>
    public double Reordering { get; init; }

    /// <summary>See <see cref="FaultKind.Partition"/>.</summary>
    public double Partition { get; init; }

    /// <summary>See <see cref="FaultKind.OneWayPartition"/>.</summary>
    public double OneWayPartition { get; init; }

    /// <summary>See <see cref="FaultKind.Bridge"/>.</summary>
    public double Bridge { get; init; }

    /// <summary>See <see cref="FaultKind.Flapping"/>.</summary>
    public double Flapping { get; init; }

    /// <summary>See <see cref="FaultKind.SlowLink"/>.</summary>
    public double SlowLink { get; init; }

    /// <summary>See <see cref="FaultKind.Crash"/>.</summary>
    public double Crash { get; init; }

    /// <summary>See <see cref="FaultKind.CrashAll"/>.</summary>
    public double CrashAll { get; init; }

    /// <summary>See <see cref="FaultKind.Pause"/>.</summary>
    public double Pause { get; init; }

    /// <summary>See <see cref="FaultKind.SlowStateMachine"/>.</summary>
    public double SlowStateMachine { get; init; }

    /// <summary>See <see cref="FaultKind.SlowDisk"/>.</summary>
    public double SlowDisk { get; init; }

    /// <summary>See <see cref="FaultKind.StalledDisk"/>.</summary>
    public double StalledDisk { get; init; }

    /// <summary>See <see cref="FaultKind.FailingWrites"/>.</summary>
    public double FailingWrites { get; init; }

    /// <summary>See <see cref="FaultKind.RejectedWrites"/>.</summary>
    public double RejectedWrites { get; init; }

    /// <summary>See <see cref="FaultKind.FalseFailures"/>.</summary>
    public double FalseFailures { get; init; }

    /// <summary>See <see cref="FaultKind.FullDisk"/>.</summary>
    public double FullDisk { get; init; }

    /// <summary>See <see cref="FaultKind.UnreadableJournal"/>.</summary>
    public double UnreadableJournal { get; init; }

    /// <summary>See <see cref="FaultKind.DamagedJournal"/>.</summary>
    public double DamagedJournal { get; init; }

    /// <summary>See <see cref="FaultKind.BlankDisk"/>.</summary>
    public double BlankDisk { get; init; }

    /// <summary>See <see cref="FaultKind.TruncatedJournal"/>.</summary>
    public double TruncatedJournal { get; init; }

    /// <summary>See <see cref="FaultKind.RolledBackJournal"/>.</summary>
    public double RolledBackJournal { get; init; }

    /// <summary>See <see cref="FaultKind.ClockDrift"/>.</summary>
    public double ClockDrift { get; init; }

    /// <summary>See <see cref="FaultKind.ClockJump"/>.</summary>
    public double ClockJump { get; init; }

    /// <summary>See <see cref="FaultKind.LeadershipTransfer"/>.</summary>
    public double LeadershipTransfer { get; init; }

    /// <summary>See <see cref="FaultKind.MemberChange"/>.</summary>
    public double MemberChange { get; init; }

    /// <summary>See <see cref="FaultKind.ClonedNode"/>.</summary>
    public double ClonedNode { get; init; }

    /// <summary>Returns the probability of a kind of fault.</summary>
    /// <param name="kind">The kind of fault.</param>
    public double this[FaultKind kind] => Properties.TryGetValue(kind, out var property)
        ? (double)property.GetValue(this)!
        : throw new ArgumentOutOfRangeException(nameof(kind), kind, "The kind of fault does not exist.");

    /// <summary>Parses a list such as <c>network,crash</c>.</summary>
    /// <param name="text">
    /// <c>all</c>, <c>none</c>, or a comma-separated list of <c>network</c>, <c>crash</c>, <c>disk</c>, <c>clock</c>,
    /// <c>operator</c>, <c>members</c> and <c>rollback</c>.
    /// </param>
    /// <exception cref="FormatException">A name is unknown. The message lists the valid names.</exception>
    public static FaultOptions Parse(string text) => text.Trim() switch
    {
        "all" => All,
        "none" => None,
        _ => text.Split(',', StringSplitOptions.TrimEntries).Select(Group).Aggregate(None, (all, group) => all.And(group)),
    };

    /// <summary>Combines two sets of faults, with the higher probability for each kind.</summary>
    /// <param name="other">The other set.</param>
    public FaultOptions And(FaultOptions other)
    {
        var both = new FaultOptions();
        foreach (var (kind, property) in Properties) property.SetValue(both, Math.Max(this[kind], other[kind]));
        return both;
    }

    private static FaultOptions Group(string name) => name switch
    {
        "network" => Network,
        "crash" => Processes,
        "disk" => Disks,
        "clock" => Clocks,
        "operator" => Operators,
        "members" => Members,
        "rollback" => Rollbacks,
        _ => throw new FormatException(
            $"'{name}' is not a kind of fault. Use all, none, or a comma-separated list of network, crash, disk, clock, "
            + "operator, members and rollback."),
    };
}
