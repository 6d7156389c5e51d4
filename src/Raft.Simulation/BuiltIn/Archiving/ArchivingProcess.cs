using Akka.Event;
using Raft.Actors.Archives.Writing;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Archiving;

/// <summary>Gives the real <see cref="Archiver"/> a simulated process.</summary>
internal sealed class ArchivingProcess(
    SimulatedWorld world, HostProcess process, ArchiveFaults faults, Func<DateTimeOffset> clock)
    : IArchivedService
{
    private readonly IReadOnlyList<IArchivedGroup> _groups =
        [.. world.Groups.Select(one => new AskedGroup(one, process, faults))];

    public NodeId Self => process.Host.Nodes[0].Settings.NodeId;

    public IArchivedGroup First => _groups[0];

    public NodeArchiving Process => process.Archiving!;

    public TimeSpan Now => process.Clock(world.Loop.Now);

    public DateTimeOffset UtcNow => clock();

    public ILoggingAdapter Log => NoLogger.Instance;

    public long NewTag() => faults.Random.NextInt64();

    public Task PauseAsync(TimeSpan time, CancellationToken stop) => process.Tasks.PauseAsync(time).WaitAsync(stop);

    public Task<IReadOnlyList<IArchivedGroup>> ListAsync(CancellationToken stop) => Task.FromResult(_groups);
}
