using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Projections;
using Raft.ReplicatedActors.Runtime;
using Raft.ReplicatedActors.Runtime.Projecting;
using Raft.ReplicatedActors.Storage;
using Raft.Simulation.Backups;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;

namespace Raft.Simulation.Shelving;

/// <summary>A service that is restored from a backup, and projects into a copy that has seen what came after that.</summary>
internal sealed class RestoredShelves
{
    private readonly (string Name, ShelfMark Mark)[] _expected;
    private ShelfCopy? _copy;

    public RestoredShelves(SimulatedWorld world, IReadOnlyList<ReadOnlyMemory<byte>> backup, ActorProcess process, ShelfCopy copy)
    {
        var service = RestoredService.Of(ShelfBuild.Rows.Catalog, world, backup);
        var groups = service.Groups;
        (Process, Stores) = (process.Process, [.. groups.Select(group => group.Machine.Store)]);
        _expected =
            [.. Stores.SelectMany(store => new StoredShelves(store).Marks).OrderBy(one => one.Name, StringComparer.Ordinal)];
        var access = new ActorAccess(
            process.Actors, process, process.Settings, group => $"restored-{group}",
            group => new RestoredClient(groups[group], service), new SlotRoutes());

        // A projection makes no calls that could be measured.
        access.Meter.Dispose();
        var projection = NamedProjection.Of(
            "copy", typeof(Shelf<RowShelfState>), _ => (_copy ??= copy.Clone(process.UtcNow)).For<RowShelfState>(Process));
        process.Run(() => new Projector(projection, access.Client, process, process.Actors.HandlerTimeout).RunAsync(() => true));
    }

    public HostProcess Process { get; }

    public ActorStore[] Stores { get; }

    public bool IsProjected => _copy?.Rows.SequenceEqual(_expected) == true;
}
