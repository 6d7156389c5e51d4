using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using Akka.Remote.Transport;
using Raft.Actors.Membership;
using Raft.Actors.Remote.Security;

namespace Raft.Actors.Remote.Tcp;

/// <summary>
/// The TCP transport below Akka.Remote. It has mutual TLS if its ActorSystem has credentials. Without, it is on the wire the same
/// as Akka.NET's own, which is built on DotNetty and passes each message through two more threads on either side.
/// <c>akka.remote.dot-netty.tcp.transport-class</c> selects it, and it reads the addresses, limits and timeouts in that section.
/// </summary>
#pragma warning disable CA1001 // Akka.Remote ends a transport with Shutdown.
internal sealed class TcpTransport : Transport
#pragma warning restore CA1001
{
    /// <summary>How long the transport waits when the process has too many open files.</summary>
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private readonly TcpSettings _settings;
    private readonly Dialer _dialer;
    private readonly InboundHandshakes _handshakes;
    private readonly ILoggingAdapter _log;
    private readonly TaskCompletionSource<IAssociationEventListener> _listener =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<TcpConnection, bool> _connections = [];
    private volatile bool _isShutDown;
    private Timer? _rechecks;
    private Socket? _server;
    private Address? _local;

    /// <param name="system">The ActorSystem.</param>
    /// <param name="config">The section of the transport.</param>
    public TcpTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = config;
        _settings = new TcpSettings(config);
        _dialer = Dialer.Of(system);
        ProvingTransport.AddTo(system);
        _handshakes = new InboundHandshakes(_settings, _dialer, Refusals.Of(system));
        _log = Akka.Event.Logging.GetLogger(system, this);
        SchemeIdentifier = "tcp";
        MaximumPayloadBytes = _settings.MaxFrameBytes;
    }

    /// <inheritdoc/>
    public override bool IsResponsibleFor(Address remote) => true;

    /// <inheritdoc/>
    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var address = IPAddress.TryParse(_settings.Host, out var ip)
            ? ip
            : (await Dns.GetHostAddressesAsync(_settings.Host, _settings.Family).ConfigureAwait(false))[0];
        _server = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        if (address.Equals(IPAddress.IPv6Any)) _server.DualMode = true;
        try
        {
            // Bind takes over the port of a process that has ended. ReuseAddress would also share that of one that runs.
            _server.Bind(new IPEndPoint(address, _settings.Port));
            _server.Listen(_settings.Backlog);
        }
        catch (SocketException e)
        {
            _server.Dispose();
            throw new RemoteTransportException($"Failed to bind to [{_settings.Host}:{_settings.Port}]: {e.Message}", e);
        }

        var bound = (IPEndPoint)_server.LocalEndPoint!;
        _local = AddressOf(bound, _settings.PublicHost, _settings.PublicPort);
        _ = AcceptAsync(_server);
        if (_dialer.Credentials is { } credentials)
            _rechecks = new Timer(_ => Recheck(credentials.Current()), null, TimeSpan.Zero, _settings.RecheckInterval);
        return (_local, _listener);
    }

    /// <inheritdoc/>
    public override async Task<AssociationHandle> Associate(Address remoteAddress) =>
        Open(await _dialer.DialAsync(remoteAddress).ConfigureAwait(false), remoteAddress);

    /// <inheritdoc/>
    public override Task<bool> Shutdown()
    {
        _isShutDown = true;
        _rechecks?.Dispose();
        _server?.Dispose();
        foreach (var connection in _connections.Keys) connection.Close();
        return Task.FromResult(true);
    }

    private async Task AcceptAsync(Socket server)
    {
        var listener = await _listener.Task.ConfigureAwait(false);
        while (true)
        {
            try
            {
                var socket = await server.AcceptAsync().ConfigureAwait(false);
                _ = AdmitAsync(socket, listener);
            }
            catch (Exception e)
                when (e is ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted })
            {
                return;
            }
            catch (SocketException e)
            {
                _log.Warning("No connection can be accepted: {Reason}", e.Message);
                await Task.Delay(AcceptPause).ConfigureAwait(false);
            }
        }
    }

    private async Task AdmitAsync(Socket socket, IAssociationEventListener listener)
    {
        try
        {
            _settings.Apply(socket);
            var wire = new Wire(new PollingStream(socket));
            if (_dialer.Credentials is null) listener.Notify(new InboundAssociation(Open(wire, AddressOf(wire.Remote))));
            else if (await _handshakes.AdmitAsync(wire, _local!).ConfigureAwait(false) is var (origin, first))
                listener.Notify(new InboundAssociation(Open(wire, origin, first)));
            else wire.Dispose();
        }
        catch (Exception e) when (Wire.IsBroken(e))
        {
            // The peer closed the connection at once.
            socket.Dispose();
        }
    }

    private TcpConnection Open(Wire wire, Address remote, byte[]? first = null)
    {
        var connection = new TcpConnection(wire, _local!, remote, first, this, closed => _connections.TryRemove(closed, out _));
        _connections[connection] = true;

        // A handshake can end after the transport.
        if (_isShutDown) connection.Close();
        return connection;
    }

    private void Recheck(Credentials credentials)
    {
        foreach (var connection in _connections.Keys) connection.Recheck(credentials);
    }

    private Address AddressOf(IPEndPoint endpoint, string? host = null, int? port = null) =>
        new(SchemeIdentifier, System.Name, host ?? HostOf(endpoint.Address), port ?? endpoint.Port);

    private static string HostOf(IPAddress address) =>
        HostAndPort.HostOf(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);
}
