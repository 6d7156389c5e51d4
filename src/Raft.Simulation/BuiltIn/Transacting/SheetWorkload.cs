using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Machine;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;
using Raft.Simulation.Handlers;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Transacting;

/// <summary>The processes keep several calls to the sheets of one affinity key under way, and so do the run's clients.</summary>
/// <param name="program">The actors.</param>
internal sealed class SheetWorkload(ActorProgram program) : ActorWorkload(program)
{
    private const int MaxOpen = 8;

    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(40);

    /// <summary>The process of each call that is under way.</summary>
    private readonly List<HostProcess> _open = [];
    private SheetHistory _history = null!;
    private SheetCallers _callers = null!;

    /// <inheritdoc/>
    public override IEnumerable<WorkloadRule> Rules => [.. base.Rules, _history.Serial, _history.Recent, .. _callers.Rules];

    /// <inheritdoc/>
    public override string? Unfinished => _open.TrueForAll(process => process.IsDead) ? null : "a call has not ended";

    /// <inheritdoc/>
    public override void Begin(SimulatedGroup group)
    {
        base.Begin(group);
        var first = (SheetWorkload)group.World.Groups[0].Workload;
        _history = first._history ?? new SheetHistory(group);
        _callers = first._callers ?? new SheetCallers(group, _history);
        if (first == this) Continue(group.Random("load of the sheets"));
    }

    /// <summary>These must succeed after the faults, which shows that no lock is left.</summary>
    public override Request NextRequest(int client, Random random)
    {
        var visit = new Visit(random.Next(Sheet.Count), Act.Append, Pause: 0, Pace.OneByOne, Next: []);
        return RequestOf(random.Next(2) == 0
            ? ActorCall.To<Sheet, string>($"{visit.Sheet}", new CountLines())
            : ActorCall.To<Sheet>($"{visit.Sheet}", new AppendLine(_history.Add(visit))));
    }

    /// <inheritdoc/>
    public override void AddServices(IServiceCollection services, HostProcess? process) => services.AddSingleton(_ => _history);

    /// <inheritdoc/>
    protected override void OnCommitted(CommandContext context, ActorStateMachine machine)
    {
        if (new ActorStates(Catalog, [machine]).Of<Sheet, SheetState>() is not { Count: > 0 } sheets) return;
        _history.OnCommitted([.. Enumerable.Range(0, Sheet.Count).Select(at => sheets.GetValueOrDefault($"{at}") ?? new())]);
    }

    private void Continue(SeededRandom random) => Group.Loop.Schedule(random.Between(TimeSpan.Zero, LongestPause), () =>
    {
        if (!Group.World.IsLoaded) return;
        Continue(random);
        _open.RemoveAll(process => process.IsDead);
        var hosts = Group.World.Hosts;
        if (hosts[random.Next(hosts.Count)].Process is not { } process) return;
        if (_open.Count(other => other == process) * hosts.Count >= MaxOpen) return;
        _open.Add(process);
        ProcessOf(process).Run(async () =>
        {
            await _callers.CallAsync(ProcessOf(process).Client).ConfigureAwait(false);
            _open.Remove(process);
        });
    });
}
