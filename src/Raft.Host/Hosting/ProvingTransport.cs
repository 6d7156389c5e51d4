using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;
using Raft.Host.Api;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;
using Raft.Programs.Hosting;
using Raft.Programs.Remoting;
using Raft.Programs.Security;

namespace Raft.Host.Hosting;

/// <summary>Tells the library what the program's transport knows. Neither of the two knows the other.</summary>
internal sealed class ProvingTransport(Dialer dialer, Refusals refusals, bool isExposed) : IProvingTransport
{
    /// <inheritdoc/>
    public bool HasTls => dialer.Credentials is not null;

    /// <summary>Starts the ActorSystem of a node, or of a gateway if <paramref name="node"/> is null.</summary>
    /// <exception cref="StartupException">The address, the certificates or the configuration can't be used.</exception>
    public static ActorSystem StartSystem(
        string cluster, OwnAddress remote, Config config, PeerSecurity security, ApiOptions api, NodeId? node)
    {
        var self = node is { } id ? new PeerName(cluster, PeerKind.Node, id.Value) : new PeerName(cluster, PeerKind.Gateway);
        var system = ActorSystems.Start(cluster, remote, config, security with { Hosts = api.Hosts }, self);
        var isExposed = (security.Warning(remote) ?? api.Security.Warning) is not null;
        PeerProofs.Of(system).Transport = new ProvingTransport(Dialer.Of(system), Refusals.Of(system), isExposed);
        return system;
    }

    /// <summary>Gives the options of an API the certificate of its process, and the gravest warning.</summary>
    public static ApiOptions Serve(ApiOptions api, ActorSystem system, string? warningOfPeers) =>
        api with { Credentials = Dialer.Of(system).Credentials, Warning = warningOfPeers ?? api.Security.Warning };

    /// <summary>Adds the figures of an ActorSystem's transport to the metrics of its node.</summary>
    public static void Measure(ActorSystem system, NodeScope scope, Meter meter)
    {
        KeyValuePair<string, object?>[] tags =
            [new(RaftTelemetry.GroupTag, scope.Group.Value), new(RaftTelemetry.NodeTag, scope.Node.Id.Value)];
        var refusals = Refusals.Of(system);
        meter.CreateObservableCounter(
            "raft.transport.refused_connections",
            () => new Measurement<long>(refusals.Connections, tags),
            description: "Connections to other processes that were refused or closed because of their peers");
        meter.CreateObservableCounter(
            "raft.transport.dropped_messages",
            () => new Measurement<long>(refusals.Messages, tags),
            description: "Messages that their senders may not send");
        if (Dialer.Of(system).Credentials is not { } credentials) return;
        meter.CreateObservableGauge(
            "raft.transport.certificate_remaining",
            () => new Measurement<long>(SecondsLeft(credentials.Recent), tags),
            unit: "s",
            description: "Time until the certificate of the process, or one of its CAs, expires");
    }

    /// <inheritdoc/>
    public string? NodeAt(Address process) => dialer.NameAt(process) is { Kind: PeerKind.Node } node ? node.Name : null;

    /// <inheritdoc/>
    public Task ProveAsync(Address process) => dialer.ProveAsync(process);

    /// <inheritdoc/>
    public TransportDiagnostics Diagnose()
    {
        var credentials = dialer.Credentials?.Current();
        return new(credentials is null ? null : SecondsLeft(credentials), isExposed, refusals.Connections, refusals.Messages)
        {
            ExpiringAuthority = credentials?.ExpiringAuthority,
        };
    }

    private static long SecondsLeft(Credentials credentials) => (long)(credentials.Expires - DateTimeOffset.UtcNow).TotalSeconds;
}
