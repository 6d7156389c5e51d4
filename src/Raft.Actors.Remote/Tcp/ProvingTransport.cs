using System.Diagnostics.Metrics;
using Akka.Actor;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Security;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Remote.Tcp;

/// <summary>Tells the library what the transport knows.</summary>
internal sealed class ProvingTransport(Dialer dialer, Refusals refusals, bool isExposed) : IProvingTransport
{
    /// <inheritdoc/>
    public bool HasTls => dialer.Credentials is not null;

    /// <summary>Gives the groups of an ActorSystem the proofs of its transport.</summary>
    /// <param name="system">The ActorSystem, in which no group runs yet.</param>
    /// <param name="isExposed">Whether strangers can reach the process.</param>
    public static void AddTo(ActorSystem system, bool isExposed) =>
        PeerProofs.Of(system).Transport = new ProvingTransport(Dialer.Of(system), Refusals.Of(system), isExposed);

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
