using Akka.Actor;
using Akka.Actor.Setup;
using Raft.Actors.Configuration;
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

    /// <summary>How warnings name the settings.</summary>
    public SettingNames Names { get; init; } = SettingNames.OfService;

    /// <summary>The setup of an ActorSystem; one without TLS if it has none.</summary>
    public static TransportSetup Of(ActorSystem system) =>
        system.Settings.Setup.Get<TransportSetup>().GetOrElse(new TransportSetup(_ => null));

    /// <summary>Returns the credentials; null without TLS. The first call, while the ActorSystem starts, reads them.</summary>
    public CredentialSource? CredentialsOf(ActorSystem system) => (_credentials ??= new(() => open(system))).Value;
}

/// <summary>The settings as the reader of a log knows them: options of a service, or variables of a program.</summary>
/// <param name="Certificates">What selects the certificates of another process.</param>
/// <param name="Addresses">What sets the address of another process, and what tells this one about it.</param>
/// <param name="SignLog">What makes a node sign its log.</param>
internal sealed record SettingNames(string Certificates, string Addresses, string SignLog)
{
    public static SettingNames OfService { get; } = new(
        Certificates: "the folder of its WithRaftTls",
        Addresses: "its address, and the members or seed nodes here",
        SignLog: RaftSettings.SignLogOption);
}
