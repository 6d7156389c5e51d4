using Akka.Actor;
using Akka.Persistence;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Disks;

/// <summary>
/// The journal plugin: forwards the requests of persistent actors to the disk of their machine. It is a plain actor because
/// Akka's base class for journals uses the thread pool.
/// </summary>
internal sealed class SimulatedJournal : UntypedActor
{
    private readonly EventLoop _loop = EventLoop.Of(Context.System.Settings.Config);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case WriteMessages write: DiskOf(write.PersistentActor)?.Write(write); break;
            case DeleteMessagesTo delete: DiskOf(delete.PersistentActor)?.Delete(delete); break;
            case ReplayMessages replay: DiskOf(replay.PersistentActor)?.Read(replay); break;
            default: Unhandled(message); break;
        }
    }

    /// <summary>Null if the process is dead; then its requests are ignored.</summary>
    private SimulatedDisk? DiskOf(IActorRef persistentActor)
    {
        // A node is the child of its supervisor; the actor that deletes a journal has none.
        var top = persistentActor.Path is { Depth: 2 } own ? own.Name : persistentActor.Path.Parent.Name;
        return _loop.ProcessOf(top) is IHasDisks { IsDead: false } process ? process.DiskOf(top) : null;
    }
}

/// <summary>The snapshot plugin: it never has a snapshot, because a node keeps its snapshots in its journal.</summary>
internal sealed class SimulatedSnapshotStore : UntypedActor
{
    protected override void OnReceive(object message)
    {
        if (message is LoadSnapshot load) Sender.Tell(new LoadSnapshotResult(null, load.ToSequenceNr));
        else Unhandled(message);
    }
}

/// <summary>A process with a disk for each of its nodes.</summary>
internal interface IHasDisks
{
    bool IsDead { get; }

    SimulatedDisk DiskOf(string actor);
}
