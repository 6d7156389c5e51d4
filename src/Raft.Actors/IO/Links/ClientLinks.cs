using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Links;

/// <summary>
/// Lets the requests of this process's clients, and the replies of its nodes, travel in the batches of RPCs. Clients and nodes
/// see the same senders as with Akka.Remote, and a message to an earlier incarnation of an actor is dropped here too.
/// Thread-safe.
/// </summary>
/// <param name="system">The ActorSystem.</param>
/// <param name="batcherOf">Returns the way to a process; null if it has no node.</param>
internal sealed class ClientLinks(ExtendedActorSystem system, Func<Address, RpcBatcher?> batcherOf)
{
    private const string NodePrefix = "raft-";
    private const string Guardian = "user";

    private readonly OpenLinks _open = OpenLinks.Of(system);

    /// <summary>Returns the reference by which to reach a node or a client.</summary>
    public IActorRef Via(IActorRef actor) =>
        batcherOf(actor.Path.Address) is { TakesClientMessages: true } process && NameOf(actor) is { } name
            ? new BatchedRef(actor, name, process, _open)
            : _open.Direct(actor);

    /// <summary>Passes requests on to the nodes of this process, and replies to its clients.</summary>
    /// <param name="messages">The requests and replies.</param>
    /// <param name="from">The process that sent them.</param>
    public void Deliver(IReadOnlyList<ClientMessage> messages, Address from)
    {
        if (messages.Count == 0 || !PeerProofs.Of(system).IsNode(from)) return;
        var actors = new RootActorPath(from) / Guardian;
        foreach (var (sender, receiver, message) in messages)
        {
            var isReply = message is ClientReplies;
            if (Find(receiver, isReply ? ActorName.OfClients : NodePrefix) is not { } actor) continue;
            var remote = system.Provider.ResolveActorRef(new ChildActorPath(actors, sender.Name, sender.Uid));
            actor.Tell(message, isReply ? remote : Via(remote));
        }
    }

    private IActorRef? Find(ActorName actor, string prefix) =>
        actor.Name.StartsWith(prefix, StringComparison.Ordinal)
        && system.Guardian.GetChild([actor.Name]) is var found && !found.IsNobody()
        && (actor.Uid == ActorCell.UndefinedUid || actor.Uid == found.Path.Uid)
            ? found
            : null;

    /// <returns>Null unless the actor is at the top level.</returns>
    private static ActorName? NameOf(IActorRef? actor) =>
        actor?.Path is { Depth: 2, Parent.Name: Guardian } path ? new ActorName(path.Name, path.Uid) : null;

    private sealed class BatchedRef(IActorRef actor, ActorName name, RpcBatcher process, OpenLinks links)
        : MinimalActorRef, IRemoteClient
    {
        public AnswerMemory? Answers => links.Find(Path.Address.Host!, Path.Address.Port ?? 0)?.Answers;

        public override ActorPath Path => actor.Path;

        public override IActorRefProvider Provider => ((IInternalActorRef)actor).Provider;

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (ClientMessage.Carries(message.GetType()) && process.TakesClientMessages && NameOf(sender) is { } from)
                process.AddOfClient(new ClientMessage(from, name, message));
            else
                actor.Tell(message, sender);
        }
    }
}
