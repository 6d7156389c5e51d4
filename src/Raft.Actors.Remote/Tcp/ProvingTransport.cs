using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Signing;
using Raft.Actors.Telemetry;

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
            dialer.SettingNames.SignLog);
    }

    /// <inheritdoc/>
    public void Measure(ProcessMetrics metrics, NodeId node)
    {
        if (Interlocked.Exchange(ref _isMeasured, 1) == 1) return;
        var (source, own) = (new MetricSource(metrics), new Series(Group: null, node.Value));
        source.Counter(
            "raft.transport.refused_connections",
            unit: null,
            "Connections to other processes that were refused or closed because of their peers",
            () => [new(refusals.Connections, own)]);
        source.Counter(
            "raft.transport.dropped_messages",
            unit: null,
            "Messages that their senders may not send",
            () => [new(refusals.Messages, own)]);
        if (dialer.Credentials is not { } credentials) return;
        source.Gauge(
            "raft.transport.certificate_remaining",
            "s",
            "Time until the certificate of the process, or one of its CAs, expires",
            () => [new(SecondsLeft(credentials.Recent), own)]);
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
