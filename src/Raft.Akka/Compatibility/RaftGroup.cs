using System.ComponentModel;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Raft.Actors.Compatibility;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Membership;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Hosting;

/// <summary>This process's node of a group.</summary>
[Obsolete("Use Raft.Actors.Groups.RaftGroup.", DiagnosticId = Former.Warning)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RaftGroup : GroupAdapter
{
    private static readonly ConditionalWeakTable<Groups.RaftGroup, RaftGroup> Adapters = [];

    private readonly Groups.RaftGroup _group;

    private RaftGroup(Groups.RaftGroup group)
        : base(group) => _group = group;

    public RaftSettings Settings => _group.Settings;

    public IActorRef Node => _group.Node;

    public static RaftGroup Start(
        ActorSystem system,
        RaftSettings settings,
        Func<IStateMachine> stateMachine,
        NodeDirectory? directory = null,
        IDiskProbe? disk = null) => Of(Groups.RaftGroup.Start(system, settings, stateMachine, directory, disk));

    internal static RaftGroup Of(Groups.RaftGroup group) => Adapters.GetValue(group, current => new RaftGroup(current));
}

/// <summary>Access to a group from a process without a node.</summary>
[Obsolete("Use Raft.Actors.Groups.RaftGateway.", DiagnosticId = Former.Warning)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RaftGateway(ActorSystem system, NodeDirectory directory)
    : GroupAdapter(new Groups.RaftGateway(system, directory));
