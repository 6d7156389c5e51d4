namespace Raft.Actors.Groups;

/// <summary>This process's replica of a placed group, which the planner gives and takes.</summary>
/// <param name="Gateway">Reaches the group wherever its replicas are.</param>
/// <param name="Find">Returns the replica; null if the process has none now.</param>
/// <param name="RunWithEachAsync">Runs work with each replica that the process gets, until a token is cancelled.</param>
internal sealed record MovingReplica(
    RaftGateway Gateway,
    Func<RaftGroup?> Find,
    Func<Func<RaftGroup, CancellationToken, Task>, CancellationToken, Task> RunWithEachAsync);
