using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>One of the groups of a service, as this process has it.</summary>
/// <param name="Name">The name by which the service asks for it.</param>
/// <param name="Id">The name of its nodes and journals.</param>
/// <param name="Group">This process's node; null if it has none.</param>
/// <param name="Problem">Why it can't run one, as a clause; null if it can.</param>
internal sealed record ServedGroup(string Name, GroupId Id, RaftGroup? Group, string? Problem = null)
{
    /// <summary>Reaches a placed group, wherever its replicas are; null for a group with a node in each process.</summary>
    public RaftGateway? Gateway { get; init; }

    /// <inheritdoc cref="Configuration.RaftSettings.JournalCluster"/>
    public ClusterId? JournalCluster { get; init; } = Group?.Settings.JournalCluster;

    /// <inheritdoc cref="IHeldGroup.HasCalls"/>
    public bool HasCalls { get; init; } = Group?.HasCalls == true;

    /// <summary>The gateway or the node; null if there is neither.</summary>
    public IRaftGroup? Reached => Gateway ?? (IRaftGroup?)Group;

    /// <summary>Whether something has asked for its monitor.</summary>
    public bool IsMonitored => Gateway?.IsMonitored ?? Group?.IsMonitored == true;

    /// <summary>Returns a group that has a node in each process.</summary>
    public static ServedGroup Of(RaftGroup group) => new(group.Settings.Group.Value, group.Settings.Group, group);

    /// <summary>Returns the gateway or the node.</summary>
    /// <exception cref="GroupRefusedException">There is neither.</exception>
    public IRaftGroup Require() =>
        Reached ?? throw new GroupRefusedException($"The group {Name} can't run here: {Problem}. Ask another process.");
}
