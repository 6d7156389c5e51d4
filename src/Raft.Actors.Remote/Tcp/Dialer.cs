using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Akka.Actor;
using Akka.Remote.Transport;
using Raft.Actors.Configuration;
using Raft.Actors.Remote.Security;

namespace Raft.Actors.Remote.Tcp;

/// <summary>
/// Opens the connections of an ActorSystem, and remembers who answered at each address. Addresses change too often to be in
/// certificates, so this is what ties an address to a name (docs/design/security.md). Thread-safe.
/// </summary>
internal sealed class Dialer : IExtension
{
    private readonly ProvenNames _names = new();
    private readonly TcpSettings _settings;
    private readonly Refusals _refusals;

    private Dialer(ActorSystem system)
    {
        _settings = new TcpSettings(system.Settings.Config.GetConfig(TcpSettings.Section));
        _refusals = Refusals.Of(system);
        Setup = TransportSetup.Of(system);
        SettingNames = SettingNames.Of(system);
        Credentials = Setup.CredentialsOf(system);
    }

    /// <summary>The setup of the transport.</summary>
    public TransportSetup Setup { get; }

    /// <summary>What warnings call the settings.</summary>
    public SettingNames SettingNames { get; }

    /// <summary>The credentials of this process; null without TLS.</summary>
    public CredentialSource? Credentials { get; }

    /// <summary>The dialer of an ActorSystem.</summary>
    public static Dialer Of(ActorSystem system) => system.GetOrAdd(own => new Dialer(own));

    /// <summary>
    /// What a listener says first: its address. Otherwise anybody could pass a connection on to a node, and so get that node's
    /// name for an address of their own.
    /// </summary>
    public static byte[] Greeting(Address listener) => Encoding.UTF8.GetBytes($"{listener.Host}:{listener.Port}");

    /// <summary>Returns the name that was last proven at an address; null if none was.</summary>
    public PeerName? NameAt(Address address) => _names.At(address);

    /// <summary>Finds out who listens at an address now, for <see cref="NameAt"/>.</summary>
    public async Task ProveAsync(Address address)
    {
        try
        {
            using var wire = await DialAsync(address).ConfigureAwait(false);
        }
        catch (InvalidAssociationException)
        {
            // Nobody has proven a name.
        }
    }

    /// <summary>Opens a connection.</summary>
    /// <exception cref="InvalidAssociationException">Nobody answers, or the peer proves no name of this cluster.</exception>
    public async Task<Wire> DialAsync(Address address)
    {
        using var timeout = new CancellationTokenSource(_settings.ConnectTimeout);
        Wire? wire = null;
        try
        {
            wire = await ConnectAsync(address.Host!, address.Port!.Value, timeout.Token).ConfigureAwait(false);
            if (Credentials is null) return wire;
            await wire.SecureAsync(Credentials.Current(), isServer: false, timeout.Token).ConfigureAwait(false);
            var greeting = await wire.ReadHandshakeAsync(timeout.Token).ConfigureAwait(false);
            if (!greeting.SequenceEqual(Greeting(address)))
                throw new AuthenticationException(
                    $"{wire.Name} answers there, but has a different address. Check {SettingNames.Addresses}.");
            _names.Add(address, wire.Name!);
            return wire;
        }
        catch (Exception e) when (Wire.IsBroken(e) || e is OperationCanceledException or ArgumentException or FormatException)
        {
            wire?.Dispose();
            if (e is AuthenticationException)
                _refusals.OnConnection($"{address.Host}:{address.Port} is not trusted. {e.GetBaseException().Message}");
            throw new InvalidAssociationException(
                e is OperationCanceledException
                    ? $"{address} did not answer within {_settings.ConnectTimeout.TotalMilliseconds} ms."
                    : $"{e.Message} {address}",
                e);
        }
    }

    private async Task<Wire> ConnectAsync(string host, int port, CancellationToken cancellationToken)
    {
        IPAddress[] addresses = IPAddress.TryParse(host, out var ip)
            ? [ip]
            : await Dns.GetHostAddressesAsync(host, _settings.Family, cancellationToken).ConfigureAwait(false);
        var failure = new SocketException((int)SocketError.HostNotFound);
        foreach (var address in addresses)
        {
            try
            {
                return await ConnectAsync(new IPEndPoint(address, port), cancellationToken).ConfigureAwait(false);
            }
            catch (SocketException e)
            {
                failure = e;
            }
        }

        throw failure;
    }

    private async Task<Wire> ConnectAsync(IPEndPoint remote, CancellationToken cancellationToken)
    {
        var socket = new Socket(remote.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await PollingStream.ConnectAsync(socket, remote, cancellationToken).ConfigureAwait(false);
            _settings.Apply(socket);
            return new Wire(new PollingStream(socket));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
