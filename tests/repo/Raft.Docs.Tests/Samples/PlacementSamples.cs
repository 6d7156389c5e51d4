using Raft.Actors.Hosting;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;

namespace Raft.Docs.Tests.Samples;

internal static class PlacementSamples
{
    public static async Task<IReadOnlyList<PlacementMove>> DrainAsync(RaftGroups groups, NodeId node)
    {
        var placement = groups.Placement!;
        var moves = await placement.PlanAsync(drained: [node]);
        await placement.DrainAsync(node);
        await placement.WaitUntilDrainedAsync(node);
        return moves;
    }
}
