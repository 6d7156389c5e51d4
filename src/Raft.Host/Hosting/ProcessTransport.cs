using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Tcp;
using Raft.Host.Api;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;
using Raft.Programs.Security;

namespace Raft.Host.Hosting;

/// <summary>Gives the ActorSystem and the API of a process its certificate.</summary>
internal static class ProcessTransport
{
    /// <summary>Starts the ActorSystem of a node, or of a gateway if <paramref name="node"/> is null.</summary>
    /// <exception cref="StartupException">The address, the certificates or the configuration can't be used.</exception>
    public static ActorSystem StartSystem(
        string cluster, OwnAddress remote, Config config, PeerSecurity security, ApiOptions api, NodeId? node,
        HostedSystem? hosted = null)
    {
        var self = node is { } id ? new PeerName(cluster, PeerKind.Node, id.Value) : new PeerName(cluster, PeerKind.Gateway);
        security = security with { Hosts = api.Hosts, IsExposedElsewhere = api.Security.Warning is not null };
        return ActorSystems.Start(cluster, remote, config, security, self, hosted is null ? null : hosted.Create);
    }

    /// <summary>Gives the options of an API the certificate of its process, and the gravest warning.</summary>
    public static ApiOptions Serve(ApiOptions api, ActorSystem system, string? warningOfPeers) =>
        api with { Credentials = Dialer.Of(system).Credentials, Warning = warningOfPeers ?? api.Security.Warning };
}
