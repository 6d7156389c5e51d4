using System.Diagnostics.Metrics;
using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Signing;

namespace Raft.Actors.Remote.Tcp;

/// <summary>Tells the library what the transport knows.</summary>
internal sealed class ProvingTransport(Dialer dialer, Refusals refusals) : IProvingTransport
{
    private int _isMeasured;

    /// <inheritdoc/>
    public bool HasTls => dialer.Credentials is not null;

    /// <summary>Gives the groups of an ActorSystem the proofs and the keys of its transport, before any of them runs.</summary>
    public static void AddTo(ActorSystem system)
    {
        var dialer = Dialer.Of(system);
        PeerProofs.Of(system).Transport = new ProvingTransport(dialer, Refusals.Of(system));
        LogKeys.Of(system).Use(
            dialer is { Setup.SignsLog: true, Credentials: { } own } ? new CertificateKeys(own) : null,
            dialer.Setup.Names.SignLog);
    }

    /// <inheritdoc/>
    public void Measure(Meter meter, KeyValuePair<string, object?>[] tags)
    {
        if (Interlocked.Exchange(ref _isMeasured, 1) == 1) return;
        meter.CreateObservableCounter(
            "raft.transport.refused_connections",
            () => new Measurement<long>(refusals.Connections, tags),
            description: "Connections to other processes that were refused or closed because of their peers");
        meter.CreateObservableCounter(
            "raft.transport.dropped_messages",
            () => new Measurement<long>(refusals.Messages, tags),
            description: "Messages that their senders may not send");
        if (dialer.Credentials is not { } credentials) return;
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
        long? secondsLeft = credentials is null ? null : SecondsLeft(credentials);
        return new(secondsLeft, dialer.Setup.IsExposed, refusals.Connections, refusals.Messages)
        {
            ExpiringAuthority = credentials?.ExpiringAuthority,
        };
    }

    private static long SecondsLeft(Credentials credentials) => (long)(credentials.Expires - DateTimeOffset.UtcNow).TotalSeconds;
}
