using Raft.Actors.Groups;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>A group, as the readiness of a process depends on it.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Self">The process's replica; null if it has none, or one that is moving in or out.</param>
/// <param name="AskStatus">Asks that replica, or else the leader.</param>
/// <param name="AskAll">Asks all nodes of the group.</param>
internal sealed record CheckedGroup(
    string Name, NodeId? Self, Func<TimeSpan, Task<NodeStatus>> AskStatus, Func<TimeSpan, Task<IReadOnlyList<NodeView>>> AskAll)
{
    /// <summary>The group whose health check reports on this one.</summary>
    public string Check { get; init; } = Name;

    /// <summary>Whether the program needs the group. The system group and those created at run time can fail alone.</summary>
    public bool IsOfProgram { get; init; } = true;

    /// <summary>Whether it is the system group, which serves none of the program's requests.</summary>
    public bool IsSystem => Name == RaftGroups.SystemGroup && !IsOfProgram;

    /// <summary>Whether every process has to be a member.</summary>
    public bool NeedsMembership { get; init; } = true;

    /// <summary>The node whose effects may be stuck; null if none runs here.</summary>
    public RaftGroup? Node { get; init; }

    /// <summary>Returns the nodes that have yet to find the process after its start.</summary>
    public Func<IReadOnlyList<NodeId>> AwaitedPeers { get; init; } = () => [];

    /// <summary>Describes a node or a gateway.</summary>
    public static CheckedGroup Of(string name, IRaftGroup group) =>
        new(name, group.Self, timeout => group.GetStatusAsync(timeout), timeout => group.GetClusterAsync(timeout))
        {
            Node = group as RaftGroup,
            AwaitedPeers = () => (group as RaftGroup)?.AwaitedPeers() ?? [],
        };
}
