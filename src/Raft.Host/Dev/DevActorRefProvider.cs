using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using Raft.Actors.Protocol;

namespace Raft.Host.Dev;

/// <summary>
/// Creates the references through which a <c>raft dev</c> node sends. They pass its RPCs through <see cref="SlowMotion"/>; the
/// transport can't do that, because it sees only bytes. Akka creates this class by its name.
/// </summary>
internal sealed class DevActorRefProvider(string systemName, Settings settings, EventStream eventStream)
    : ClusterActorRefProvider(systemName, settings, eventStream)
{
    private readonly DevProcess _process = DevProcess.Of(settings.Config);

    protected override IInternalActorRef CreateRemoteRef(ActorPath actorPath, Address localAddress) =>
        new Reference(Transport, localAddress, actorPath, _process);

    private sealed class Reference(RemoteTransport transport, Address local, ActorPath path, DevProcess process)
        : RemoteActorRef(transport, local, path, ActorRefs.Nobody, Props.None, Deploy.None)
    {
        protected override void TellInternal(object message, IActorRef sender)
        {
            if (process.Motion.IsOn && message is RaftRpc rpc && process.Links.NodeAt(Path.Address.Port) is { } to)
                SendSlowly(rpc, to, sender);
            else
                base.TellInternal(message, sender);
        }

        private void SendSlowly(RaftRpc rpc, NodeId to, IActorRef sender) =>
            process.Motion.Send(rpc, to, () => base.TellInternal(rpc, sender));
    }
}
