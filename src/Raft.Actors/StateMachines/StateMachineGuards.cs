namespace Raft.Actors.StateMachines;

/// <summary>What keeps a state machine from harming its group unnoticed. Its actor and the node share it.</summary>
/// <param name="Calls">Observes the calls of the user's code.</param>
/// <param name="Hashes">The hashes that the replicas compare.</param>
/// <param name="StateCheckInterval">Log time between two hashes of a canonical state; zero for none.</param>
internal sealed record StateMachineGuards(CallGuard Calls, ReplicaHashes Hashes, TimeSpan StateCheckInterval)
{
    /// <summary>From this size on, a state in tables is hashed by its rows.</summary>
    public long LargeStateBytes { get; init; } = long.MaxValue;
}
