using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>One of the groups of a service, as this process has it.</summary>
/// <param name="Name">The name by which the service asks for it.</param>
/// <param name="Id">The name of its nodes and journals.</param>
/// <param name="Group">This process's node; null if it can't run one.</param>
/// <param name="Problem">Why it can't, as a clause; null if it has a node.</param>
internal sealed record ServedGroup(string Name, GroupId Id, RaftGroup? Group, string? Problem = null)
{
    /// <summary>Returns the node.</summary>
    /// <exception cref="GroupRefusedException">There is none.</exception>
    public RaftGroup Require() =>
        Group ?? throw new GroupRefusedException($"The group {Name} can't run here: {Problem}. Ask another process.");
}
