using System.Net;
using System.Net.Sockets;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Connections;
using Raft.Actors.AspNetCore.Access;
using Raft.Actors.AspNetCore.Http;
using Raft.Host.Api;

namespace Raft.Host.Access;

/// <summary>
/// Keeps one client from using up the requests or the connections of a server. Plain HTTP on a port with HTTPS is counted apart:
/// behind a published port of Docker, its viewers have the same address as the clients with tokens. Thread-safe.
/// </summary>
internal sealed class ClientLimits(ApiSecurity security, int maxPlainConnections = ServerLimits.MaxPlainConnections) : IDisposable
{
    private const int NetworkBytes = 8;

    private readonly PartitionedRateLimiter<object>? _requests = security.MaxRate == 0
        ? null
        : PartitionedRateLimiter.Create<object, object>(client => RateLimitPartition.GetFixedWindowLimiter(
            client, _ => new() { PermitLimit = security.MaxRate, Window = TimeSpan.FromSeconds(1) }));

    private readonly PartitionedRateLimiter<Anonymous>? _connections = security.MaxConnections == 0
        ? null
        : PartitionedRateLimiter.Create<Anonymous, Anonymous>(client => RateLimitPartition.GetConcurrencyLimiter(
            client, _ => new() { PermitLimit = security.MaxConnections }));

    private readonly ConcurrencyLimiter _plainConnections = new(new() { PermitLimit = maxPlainConnections });

    /// <summary>Counts a request for its token, or else for its address.</summary>
    /// <exception cref="RequestProblemException">The client has reached its limit.</exception>
    public void Count(HttpContext context, Caller? caller)
    {
        using var lease = _requests?.AttemptAcquire(
            (object?)caller?.Name ?? ClientOf(context.Connection.RemoteIpAddress!, ProtocolSwitch.IsPlain(context)));
        if (lease is { IsAcquired: false })
            throw new RequestProblemException(
                StatusCodes.Status429TooManyRequests,
                "Too many requests",
                $"A client may send {security.MaxRate} requests per second (RAFT_HTTP_MAX_RATE). Nothing was done.");
    }

    /// <summary>Closes a connection over the limit before it costs a handshake.</summary>
    public ConnectionDelegate LimitConnections(ConnectionDelegate next) => async connection =>
    {
        using var lease = _connections?.AttemptAcquire(ClientOf(connection, isPlain: false));
        connection.Features.Set(lease);
        if (lease is not { IsAcquired: false }) await next(connection).ConfigureAwait(false);
    };

    /// <summary>Moves a connection from the limit of <see cref="LimitConnections"/> to those of plain HTTP.</summary>
    public ConnectionDelegate LimitPlainConnections(ConnectionDelegate next) => async connection =>
    {
        connection.Features.Get<RateLimitLease>()?.Dispose();
        using var ofAddress = _connections?.AttemptAcquire(ClientOf(connection, isPlain: true));
        if (ofAddress is { IsAcquired: false }) return;
        using var ofAll = _plainConnections.AttemptAcquire();
        if (ofAll.IsAcquired) await next(connection).ConfigureAwait(false);
    };

    public void Dispose()
    {
        _requests?.Dispose();
        _connections?.Dispose();
        _plainConnections.Dispose();
    }

    private static Anonymous ClientOf(ConnectionContext connection, bool isPlain) =>
        ClientOf(((IPEndPoint)connection.RemoteEndPoint!).Address, isPlain);

    /// <summary>A machine with IPv6 can choose the second half of its address.</summary>
    private static Anonymous ClientOf(IPAddress address, bool isPlain) => new(
        address is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv4MappedToIPv6: false }
            ? new IPAddress([.. address.GetAddressBytes()[..NetworkBytes], .. new byte[NetworkBytes]])
            : address,
        isPlain);

    private sealed record Anonymous(IPAddress Address, bool IsPlain);
}
