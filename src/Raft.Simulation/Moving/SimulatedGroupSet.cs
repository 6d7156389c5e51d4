using Raft.Actors.Clients;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Moving;

/// <summary>
/// Stands in for the system group. All groups of the run exist from the start, and the service gets them one by one.
/// </summary>
/// <param name="process">The process that uses it.</param>
/// <param name="world">The run.</param>
/// <param name="shared">What the system group would keep.</param>
internal sealed class SimulatedGroupSet(HostProcess process, SimulatedWorld world, SharedSet shared) : IGroupSet
{
    public int Count => shared.Count;

    public int Processes => shared.Processes;

    /// <summary>A run adds groups by adding processes; the reason makes no difference to the moves.</summary>
    public SetLoad Load => default;

    public SetNote Note => shared.Note;

    public IRaftClient ClientOf(int number) => process.ClientOf(world.Groups[number]);

    public int GenerationOf(int number) => process.Catalog?.ClusterOf(world.Groups[number]).Id?.Generation() ?? 0;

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

    public Task RunAsPlannerAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken) =>
        work(cancellationToken);
}

/// <summary>What the system group would keep.</summary>
internal sealed class SharedSet
{
    public int Count { get; set; }

    public int Processes { get; set; }

    public SetNote Note { get; set; }
}
