using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Delivery;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;

namespace Raft.Simulation.Moving;

/// <summary>
/// Stands in for the system group. All groups of the run exist from the start, and the service gets them one by one.
/// </summary>
/// <param name="own">The process that uses it.</param>
/// <param name="world">The run.</param>
/// <param name="shared">What the system group would keep.</param>
internal sealed class SimulatedPlacedSet(ActorProcess own, SimulatedWorld world, SharedSet shared) : IPlacedSet
{
    /// <summary>What the process does as the planner; null until its runtime has started.</summary>
    public Func<CancellationToken, Task>? Plan { get; private set; }

    public RaftSettings Settings => own.Settings;

    public int Count => shared.Count;

    public int Processes => shared.Processes;

    /// <summary>A run adds groups by adding processes; the reason makes no difference to the moves.</summary>
    public SetLoad Load => default;

    public SetNote Note => shared.Note;

    public string NameOf(int number) => world.Groups[number].Settings.Group.Value;

    public IRaftClient ClientOf(int number) => own.Process.ClientOf(world.Groups[number]);

    public int GenerationOf(int number) => own.Process.Catalog?.ClusterOf(world.Groups[number]).Id?.Generation() ?? 0;

    public Task GrowAsync(int count, CancellationToken cancellationToken)
    {
        shared.Count = Math.Max(shared.Count, count);
        return Task.CompletedTask;
    }

    public Task<SetNote> ReadNoteAsync(CancellationToken cancellationToken) => Task.FromResult(shared.Note);

    public Task<bool> TrySetNoteAsync(long version, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        var isCurrent = version == shared.Note.Version;
        if (isCurrent) shared.Note = new SetNote(version + 1, bytes);
        return Task.FromResult(isCurrent);
    }

    public Task RunAsPlannerAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        Plan = work;
        return Task.CompletedTask;
    }

    public void DeliverFromEachReplica(Func<int, DeliverEffects> effectsOf)
    {
        for (var group = 0; group < world.Groups.Count; group++) own.Deliver(group, effectsOf(group));
    }

    public Task WhenAsync(Func<bool> isMet, CancellationToken cancellationToken) => own.Process.Tasks.WhenAsync(isMet);

    /// <summary>The service of such a run begins with one group.</summary>
    public Task<bool> BeganWithSeveralAsync(CancellationToken cancellationToken) => Task.FromResult(false);
}

/// <summary>What the system group would keep.</summary>
internal sealed class SharedSet
{
    public int Count { get; set; }

    public int Processes { get; set; }

    public SetNote Note { get; set; }
}
