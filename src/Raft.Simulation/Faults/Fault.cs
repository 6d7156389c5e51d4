using static System.FormattableString;

namespace Raft.Simulation.Faults;

/// <summary>A fault of a run.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="At">When it starts, in virtual time.</param>
/// <param name="Duration">How long it lasts.</param>
/// <param name="Nodes">
/// The affected nodes: the first group of a partition; the shared node of a bridge, followed by its first group; the two ends
/// of a slow link; the node that is asked for a transfer, followed by its target; the node that is asked to change the members,
/// followed by two that may be changed. Empty if all nodes are affected.
/// </param>
/// <param name="Strength">The severity: a probability, milliseconds, steps, or a clock's rate, depending on the kind.</param>
internal sealed record Fault(FaultKind Kind, TimeSpan At, TimeSpan Duration, IReadOnlyList<int> Nodes, double Strength)
{
    /// <summary>What it waits for from <see cref="At"/> on; null if it starts then.</summary>
    public Aim? Aim { get; init; }

    /// <summary>When it ends.</summary>
    public TimeSpan End => At + Duration;

    /// <summary>Describes the fault, for example <c>12.400 s to 14.100 s: partition of n1, n3</c>.</summary>
    public override string ToString()
    {
        if (Aim is { } aim) return $"after {Seconds(At)}, when a node {Name(aim.Trigger)}: {Aimed()}";
        if (Kind == FaultKind.LeadershipTransfer) return $"{Seconds(At)}: leadership transfer requested from {Transfer()}";
        if (Kind == FaultKind.MemberChange)
            return $"{Seconds(At)}: change of the members requested from {Node(Nodes[0])}, for {Node(Nodes[1])}";
        var nodes = Nodes.Count == 0 ? "" : $" of {string.Join(", ", Nodes.Select(Node))}";
        return $"{Seconds(At)} to {Seconds(End)}: {Name(Kind)}{nodes}{Measure()}";
    }

    private string Aimed() => Kind switch
    {
        FaultKind.LeadershipTransfer => "leadership transfer requested from it",
        FaultKind.MemberChange => "change of the members requested from it",
        _ => Name(Kind) + (Nodes.Count == 0 ? "" : " of it") + (Nodes.Count > 1 ? $" and {Nodes.Count - 1} more" : "")
            + $" for {Seconds(Duration)}{Measure()}",
    };

    private string Transfer() => Node(Nodes[0]) + (Nodes.Count > 1 ? $", to {Node(Nodes[1])}" : ", to any node");

    private static string Node(int number) => $"n{number + 1}";

    /// <summary>Turns <c>FailingWrites</c> into <c>failing writes</c>.</summary>
    private static string Name(Enum value) =>
        string.Concat(value.ToString().Select((c, i) =>
            i > 0 && char.IsUpper(c) ? $" {char.ToLowerInvariant(c)}" : $"{char.ToLowerInvariant(c)}"));

    private string Measure() => Kind switch
    {
        FaultKind.Loss or FaultKind.Duplication or FaultKind.Delay or FaultKind.Reordering
            or FaultKind.FailingWrites or FaultKind.RejectedWrites or FaultKind.FalseFailures
            => Invariant($", {100 * Strength:0} %"),
        FaultKind.SlowLink or FaultKind.SlowDisk or FaultKind.SlowStateMachine or FaultKind.Flapping
            => Invariant($", {Strength:0} ms"),
        FaultKind.Crash => Invariant($", after {Strength:0} steps"),
        FaultKind.ClockDrift => Invariant($", at {Strength:0.000} times true time"),
        FaultKind.ClockJump => Invariant($", by {Strength / 3_600_000:0.0} h"),
        _ => "",
    };

    private static string Seconds(TimeSpan time) => Invariant($"{time.TotalSeconds:0.000} s");
}
