using Akka.Actor;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Events;
using Raft.Actors.Watching;
using Raft.Simulation.Clusters;
using Raft.Simulation.Network;

namespace Raft.Simulation.Catalog;

/// <summary>Gives code that follows the catalogue in a simulated process its clock, its network and its disks.</summary>
internal sealed class ProcessAccess(CatalogMachine machine, HostProcess process)
{
    public ProcessTasks Tasks { get; } = new(process, machine.SystemNode.Group.System.Scheduler);

    private SimulatedGroup SystemGroup => machine.SystemNode.Group;

    public async IAsyncEnumerable<Change> WatchCatalog(ChangePosition after)
    {
        var changes = machine.SystemNode.Changes!;
        var watch = changes.WatchPrefix("", after);
        while (true)
        {
            var applied = changes.Applied;
            if (watch.TryNext() is { } change) yield return change;
            else await Tasks.WhenAsync(() => changes.Applied != applied).ConfigureAwait(false);
        }
    }

    public Task StopAsync(CreatedNode node)
    {
        node.Stop();
        return Tasks.WhenAsync(() => !node.IsRunning);
    }

    public async Task DeleteJournalAsync(CreatedNode node, JournalBegun? newStart)
    {
        var (id, ended) = (node.Group.Entry.Id.Value, new TaskCompletionSource());
        await UseJournalAsync(node, Props.Create(() => new JournalDeletion(id, ended, newStart)), ended.Task)
            .ConfigureAwait(false);
    }

    /// <summary>Runs an actor on the journal of a node that does not run, until it completes a task.</summary>
    public async Task UseJournalAsync(CreatedNode node, Props actor, Task ended)
    {
        // A journal plugin replays only after the writes that are under way.
        while (!node.Disk.IsIdle) await Tasks.PauseAsync(SystemGroup.Settings.HeartbeatInterval).ConfigureAwait(false);
        machine.Start(actor, node.Endpoint, node.Disk);
        await Tasks.WhenAsync(() => ended.IsCompleted).ConfigureAwait(false);
        await ended.ConfigureAwait(false);
    }

    /// <returns>The answer; null if none came in time.</returns>
    public Task<object?> AskAsync(Endpoint node, object message, TimeSpan timeout)
    {
        var answer = new TaskCompletionSource<object?>();
        var question = new Receiver(node, (reply, _) => Tasks.Post(() => answer.TrySetResult(reply)));
        process.RefTo(node).Tell(message, process.RefTo(machine.NewEndpoint(() => question)));
        Tasks.Post(timeout, () => answer.TrySetResult(null));
        return answer.Task;
    }

    /// <summary>Starts a client of the system group.</summary>
    public ProcessClient StartClient()
    {
        Endpoint[] nodes =
            [.. SystemGroup.Nodes.OrderBy(node => node != machine.SystemNode).Select(node => node.SupervisorEndpoint)];
        return StartClient(() => nodes, ContactKind.OwnNodeFirst);
    }

    public ProcessClient StartClient(Func<IEnumerable<Endpoint>> nodes, ContactKind kind)
    {
        Func<IReadOnlyList<IActorRef>> contacts = () => [.. nodes().Select(process.RefTo)];
        Func<string, IActorRef> resolve = path =>
            SystemGroup.Network.Find(path) is { } endpoint ? process.RefTo(endpoint) : ActorRefs.Nobody;
        var (settings, cluster) = (machine.SystemNode.Settings.Client, new OwnCluster());
        IActorRef client = ActorRefs.Nobody;
        client = machine.Start(
            Props.Create(() => new RaftClientActor(contacts, resolve, settings, kind, cluster, null)),
            machine.NewEndpoint(() => client),
            disk: null);
        return new ProcessClient(() => client, Tasks);
    }
}

/// <summary>Passes the messages for an address, with their senders, to a method.</summary>
internal sealed class Receiver(Endpoint near, Action<object, IActorRef> receive) : MinimalActorRef
{
    public override ActorPath Path => near.Path / "question";

    public override IActorRefProvider Provider => throw new NotSupportedException("A receiver is only told messages.");

    protected override void TellInternal(object message, IActorRef sender) => receive(message, sender);
}
