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
/// <param name="StateMachine">Creates an empty state machine with services of the application; null in a set.</param>
/// <param name="Options">The options; those that have a key are in the configuration, too.</param>
internal sealed record NamedGroup(GroupId Id, Func<IServiceProvider, IStateMachine>? StateMachine, RaftOptions Options)
{
    /// <summary>The set that it belongs to; null for none.</summary>
    public NamedSet? Set { get; init; }
}

/// <summary>A recovery that <c>raft recover</c> has left with the journal, for all groups.</summary>
/// <param name="recovery">The recovery.</param>
internal sealed class RecoverySetup(ClusterRecovery recovery) : Setup
{
    /// <summary>Returns the later one of this recovery and that of a group's options; both may have been left in place.</summary>
    public ClusterRecovery OrLater(ClusterRecovery? option) =>
        option?.DecidedAt >= recovery.DecidedAt ? option : recovery;
}
