using Akka.Actor;
using Akka.Actor.Setup;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Hosting;

/// <summary>Passes the groups of <c>WithRaft</c> into the ActorSystem.</summary>
internal sealed class RaftSetup : Setup
{
    private readonly List<NamedGroup> _groups = [];

    public IReadOnlyList<NamedGroup> Groups => _groups;

    /// <summary>The kinds of groups that can be created at run time; null without a system group.</summary>
    public IReadOnlyDictionary<string, Func<IServiceProvider, IStateMachine>>? Kinds { get; set; }

    public void Add(NamedGroup group) => _groups.Add(group);

    public RaftSetup Without(IEnumerable<NamedGroup> groups)
    {
        var rest = new RaftSetup { Kinds = Kinds };
        rest._groups.AddRange(_groups.Except(groups));
        return rest;
    }
}

/// <summary>A group of <c>WithRaft</c>.</summary>
/// <param name="Id">The group's name.</param>
/// <param name="StateMachine">Creates an empty state machine, with services of the application if it needs some.</param>
/// <param name="Options">The options; those that have a key are in the configuration, too.</param>
internal sealed record NamedGroup(GroupId Id, Func<IServiceProvider, IStateMachine> StateMachine, RaftOptions Options)
{
    /// <summary>The set that it belongs to; null for none.</summary>
    public NamedSet? Set { get; init; }
}

/// <summary>The groups NAME-0, NAME-1, … With placement, their number can grow.</summary>
/// <param name="Name">The set's name.</param>
/// <param name="StateMachine">Creates an empty state machine for the group with a number.</param>
/// <param name="HasCalls">Whether a leader calls other groups while it decides.</param>
internal sealed record NamedSet(string Name, Func<IServiceProvider, int, IStateMachine> StateMachine, bool HasCalls)
{
    /// <summary>Null if the service has all groups that the program names. Otherwise it may have only NAME-0.</summary>
    public UnsetCount? Unset { get; init; }
}

/// <summary>How a process finds out whether its service has more than the first group of a set.</summary>
/// <param name="OnAllFound">Is called before any group starts, if the process's journal has one of the others.</param>
/// <param name="HasAllAsync">Asks the service.</param>
internal sealed record UnsetCount(Action OnAllFound, Func<ActorSystem, CancellationToken, Task<bool>> HasAllAsync);

/// <summary>A recovery that <c>raft recover</c> has left with the journal, for all groups.</summary>
/// <param name="recovery">The recovery.</param>
internal sealed class RecoverySetup(ClusterRecovery recovery) : Setup
{
    /// <summary>Returns the later one of this recovery and that of a group's options; both may have been left in place.</summary>
    public ClusterRecovery OrLater(ClusterRecovery? option) =>
        option?.DecidedAt >= recovery.DecidedAt ? option : recovery;
}
