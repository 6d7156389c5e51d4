using Akka.Actor;
using Raft.Actors.Placement;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Hosting;

/// <summary>The groups NAME-0, NAME-1, … as the program names them. With placement, their number can grow.</summary>
/// <param name="name">The set's name.</param>
internal abstract class NamedSet(string name)
{
    public string Name => name;

    /// <summary>Whether a leader calls other groups while it decides.</summary>
    public virtual bool HasCalls => false;

    /// <summary>
    /// Whether one command can take several entries, so that even the snapshot of a sole group can have a part of it.
    /// </summary>
    public virtual bool AwaitsCommands => false;

    /// <summary>Whether the service may have only NAME-0, although the program names further groups.</summary>
    public virtual bool HasOptionalGroups => false;

    /// <summary>The process's journal has one of the optional groups. This is called before any group starts.</summary>
    public virtual void OnOptionalGroupsFound()
    {
    }

    /// <summary>Creates what runs on the groups, of which every process has a replica. It must start nothing.</summary>
    public abstract ISetHost HostOn(ActorSystem system, FixedSet groups);

    /// <summary>Creates what runs on the groups, which are placed. It must start nothing.</summary>
    public abstract ISetHost HostOn(ActorSystem system, PlacedSet groups);
}

/// <summary>What runs on a set of groups in one process, such as replicated actors.</summary>
internal interface ISetHost
{
    /// <summary>Creates an empty state machine for the group with a number. That may happen before the start.</summary>
    IStateMachine NewMachine(int number);

    /// <summary>Begins the work of the process, after its groups have started.</summary>
    Task StartAsync();

    /// <summary>Asks the service whether it has the optional groups.</summary>
    /// <exception cref="Groups.NoAnswerException">The service does not say.</exception>
    Task<bool> HasAllGroupsAsync(CancellationToken cancellationToken);
}
