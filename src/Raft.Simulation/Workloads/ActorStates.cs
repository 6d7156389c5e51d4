using System.Buffers;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage.Rows;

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
        where TActor : ReplicatedActor<TState>
    {
        var kind = _catalog.KindOf(typeof(TActor)).Name;
        return _machines
            .SelectMany(machine => machine.Actors, (machine, actor) =>
                (Key: ActorKey.Parse(actor.Key), State: RowPreview.Whole(actor.Record, machine.Store.Rows)))
            .Where(actor => actor.Key.Kind == kind)
            .ToDictionary(actor => actor.Key.Name, actor => _catalog.Codec.Read<TState>(new ReadOnlySequence<byte>(actor.State)));
    }
}
