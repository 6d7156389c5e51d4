using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Simulation.Clusters;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Placing;

/// <summary>A key-value store that must keep what its survivor had, and what was written after its recovery.</summary>
internal sealed class PlacedStore : KeyValueWorkload, IRecoveredWorkload
{
    private const string Lost = "lost";
    private const string Later = "later";

    private static readonly string[] Kept = [.. Enumerable.Range(1, Keys).Select(number => $"k{number}")];

    private ByteString[] _before = [];

    public Task ChangeAsync(SimulatedGroup group, HostProcess process)
    {
        _before = [.. Kept.Select(key => Read(group.Members[0], key).Value)];
        return PutAsync(group, process, Lost);
    }

    public Task ContinueAsync(SimulatedGroup group, HostProcess process) => PutAsync(group, process, Later);

    public string? ProblemOf(SimulatedGroup group) => group.Nodes.Where(node => node.View.State.IsRunning).Select(node =>
            !Kept.Select(key => Read(node, key).Value).SequenceEqual(_before) ? $"{node} lacks what the survivor had"
            : Read(node, Lost).HasValue ? $"{node} has a write of the superseded cluster"
            : !Read(node, Later).HasValue ? $"{node} lacks a write that followed the recovery"
            : null)
        .FirstOrDefault(problem => problem is not null);

    private static GetResult Read(SimulatedNode node, string key) =>
        GetResult.Parser.ParseFrom(node.View.Machine!.Query(new KeyQuery { Get = key }.ToByteArray()).Span);

    private static async Task PutAsync(SimulatedGroup group, HostProcess process, string key) => await process.ClientOf(group)
        .ProposeAsync(new Command { Put = new Put { Key = key, Value = ByteString.CopyFromUtf8(key) } }.ToByteArray())
        .ConfigureAwait(false);
}
