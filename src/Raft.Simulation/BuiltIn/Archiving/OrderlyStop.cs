using Raft.Actors.Archives.Writing;
using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;

namespace Raft.Simulation.Archiving;

/// <summary>Stops all processes in order, each when its archiver has flushed, and then starts them again.</summary>
internal sealed class OrderlyStop(SimulatedWorld world, ArchiveChecks checks)
{
    private static readonly TimeSpan FlushTime = TimeSpan.FromSeconds(6);

    private readonly Dictionary<SimulatedHost, (ActorProcess Process, Archiver Archiver)> _archivers = [];

    public WorkloadRule Rule { get; } = new("an orderly stop archives all", world.Groups[0], ArchiveChecks.Source);

    public void OnStarted(ActorProcess process, Archiver archiver) => _archivers[process.Process.Host] = (process, archiver);

    public void Begin()
    {
        if (_archivers.Count < world.Hosts.Count || _archivers.Values.Any(one => one.Process.Process.IsDead)) return;
        int[] needed = [.. world.Groups.Select(group => group.Committed.Entries.Count)];
        var silent = 0;
        foreach (var (host, (process, archiver)) in _archivers)
        {
            process.Run(async () =>
            {
                if (await archiver.FlushAsync(FlushTime, default).ConfigureAwait(false) && ++silent == world.Hosts.Count)
                    Check(needed);
                world.Loop.Schedule(TimeSpan.Zero, () => Restart(host, process.Process));
            });
        }
    }

    private void Restart(SimulatedHost host, HostProcess process)
    {
        if (process.IsDead) return;
        host.Crash("an orderly stop");
        world.Loop.Schedule(TimeSpan.FromSeconds(1), () => host.Start("after an orderly stop"));
    }

    private void Check(int[] needed)
    {
        bool HasAll(RestoredPart part) => part.Group.Committed.Entries.Take(part.End..needed[part.Group.Number])
            .All(entry => entry.Kind != EntryKind.Command);
        if (!Rule.Holds(checks.Points.Any(point => point.Parts.All(HasAll))))
            Rule.Violated("all processes have stopped without a warning", "no point has the commands from before the stop");
    }
}
