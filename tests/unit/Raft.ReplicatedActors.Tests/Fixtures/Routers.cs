using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Tests.Fixtures;

/// <summary>Routers for groups whose slots don't move.</summary>
internal static class Routers
{
    /// <summary>A request that would have to wait fails at once.</summary>
    public static SlotRetryOptions NoWait { get; } = new(TimeSpan.Zero, () => TimeSpan.Zero, (_, _) => Task.CompletedTask);

    public static Router Of(IReadOnlyList<IRaftClient> groups, HeapBudget? heap = null) =>
        new(new GroupCount(groups.Count), group => groups[group], NoWait) { Heap = heap ?? HeapBudget.Ample };
}
