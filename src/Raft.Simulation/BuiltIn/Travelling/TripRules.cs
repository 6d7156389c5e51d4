using Raft.Simulation.Clusters;

namespace Raft.Simulation.Travelling;

/// <summary>What must hold for workflows.</summary>
internal sealed class TripRules(SimulatedGroup group)
{
    private const string Source = "docs/design/workflows.md";

    public WorkloadRule Whole { get; } = new("workflows end done or undone", group, Source);

    public WorkloadRule Commits { get; } = new("each attempt follows its commit", group, Source);

    public WorkloadRule Leaders { get; } = new("only a leader begins a step", group, Source);

    public WorkloadRule Outcomes { get; } = new("a leader records its outcomes", group, Source);

    public WorkloadRule Keys { get; } = new("a step keeps its key", group, Source);

    public WorkloadRule Method { get; } = new("a method sees only its history", group, Source);

    public WorkloadRule Undo { get; } = new("undo runs last and in reverse", group, Source);

    public WorkloadRule Cancellation { get; } = new("a cancelled workflow begins nothing", group, Source);

    public WorkloadRule Signals { get; } = new("signals arrive once and in order", group, Source);

    public WorkloadRule Pauses { get; } = new("workflows pause only for a reason", group, Source);

    public WorkloadRule Drills { get; } = new("a drill runs no step", group, Source);

    public IEnumerable<WorkloadRule> All =>
        [Whole, Commits, Leaders, Outcomes, Keys, Method, Undo, Cancellation, Signals, Pauses, Drills];
}
