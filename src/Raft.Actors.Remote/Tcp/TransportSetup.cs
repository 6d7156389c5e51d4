using Akka.Actor;
using Akka.Actor.Setup;
using Raft.Actors.Remote.Security;

namespace Raft.Actors.Remote.Tcp;

/// <summary>What the transport of an ActorSystem needs besides HOCON.</summary>
/// <param name="open">Returns the credentials of the process; null for no TLS.</param>
internal sealed class TransportSetup(Func<ActorSystem, CredentialSource?> open) : Setup
{
    private Lazy<CredentialSource?>? _credentials;

    /// <summary>Whether the nodes sign their logs with the key of the certificate.</summary>
    public bool SignsLog { get; init; }

    /// <summary>Whether nodes and gateways may send anything to actors that are not Raft's.</summary>
    public bool AcceptsOtherMessages { get; init; }

    /// <summary>Whether strangers can reach the process.</summary>
    public bool IsExposed { get; init; }

    /// <summary>The setup of an ActorSystem; one without TLS if it has none.</summary>
    public static TransportSetup Of(ActorSystem system) =>
        system.Settings.Setup.Get<TransportSetup>().GetOrElse(new TransportSetup(_ => null));

    /// <summary>Returns the credentials; null without TLS. The first call, while the ActorSystem starts, reads them.</summary>
    public CredentialSource? CredentialsOf(ActorSystem system) => (_credentials ??= new(() => open(system))).Value;
}
