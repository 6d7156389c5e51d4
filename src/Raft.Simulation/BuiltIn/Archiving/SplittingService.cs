using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;
using Raft.Simulation.Moving;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Archiving;

/// <summary>
/// A service that begins with one group and is split into all groups of the run. The clients of a run can't follow the slots, so
/// its processes make their calls.
/// </summary>
internal sealed class SplittingService(SimulatedWorld world, Func<HostProcess, ActorProcess> processOf)
{
    private const int MaxCallsOfProcess = 2;

    private readonly List<HostProcess> _calling = [];

    public Growth Growth { get; } = new(world, firstGroups: 1);

    public bool IsFinished => Growth.IsSpread && _calling.TrueForAll(process => process.IsDead);

    /// <summary>Begins a call unless the process is busy, and returns what the client sends in its place.</summary>
    public Request Pass(Call call, ActorCommand empty)
    {
        if (world.IsLoaded && Growth.AnyProcess() is { } process && _calling.Count(one => one == process) < MaxCallsOfProcess)
        {
            _calling.Add(process);
            Growth.Run(process, () => CallAsync(process, call));
        }

        return new Request(RequestType.Command, new ActorCommand(empty) { Start = new Empty() }.ToByteArray(), "start");
    }

    private async Task CallAsync(HostProcess process, Call call)
    {
        try
        {
            await processOf(process).Client.CallAsync(call, key: null, consistency: null, default).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RaftClientException or ActorFailedException or ActorRefusedException)
        {
            // The states show at the end what it has done.
        }

        _calling.Remove(process);
    }
}
