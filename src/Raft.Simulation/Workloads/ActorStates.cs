using System.Buffers;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage.Rows;
using Raft.ReplicatedActors.Workflows;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.Simulation.Workloads;

/// <summary>The states of actors: of one group after a command, or of all groups at the end.</summary>
public sealed class ActorStates
{
    private readonly ActorCatalog _catalog;
    private readonly ActorStateMachine[] _machines;

    internal ActorStates(ActorCatalog catalog, ActorStateMachine[] machines) => (_catalog, _machines) = (catalog, machines);

    /// <summary>The states of all actors of a class, by their names.</summary>
    /// <typeparam name="TActor">The class of the actors.</typeparam>
    /// <typeparam name="TState">The type of their states.</typeparam>
    public IReadOnlyDictionary<string, TState> Of<TActor, TState>()
        where TActor : ReplicatedActor<TState> => Of<TState>(typeof(TActor));

    /// <summary>The status of each workflow of a class, by its id.</summary>
    /// <typeparam name="TWorkflow">The class.</typeparam>
    public IReadOnlyDictionary<string, WorkflowInfo> OfWorkflow<TWorkflow>()
        where TWorkflow : Workflow =>
            Of<WorkflowState>(typeof(TWorkflow)).ToDictionary(one => one.Key, one => one.Value.ToInfo());

    private Dictionary<string, TState> Of<TState>(Type type)
    {
        var kind = _catalog.KindOf(type).Name;
        return _machines
            .SelectMany(machine => machine.Actors, (machine, actor) =>
                (Key: ActorKey.Parse(actor.Key), State: RowPreview.Whole(actor.Record, machine.Store.Rows)))
            .Where(actor => actor.Key.Kind == kind)
            .ToDictionary(actor => actor.Key.Name, actor => _catalog.Codec.Read<TState>(new ReadOnlySequence<byte>(actor.State)));
    }
}
