using System.Net;
using System.Net.Sockets;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Connections;
using Raft.Actors.AspNetCore.Http;
using Raft.Host.Api;

namespace Raft.Host.Access;

/// <summary>Keeps one client from using up the requests or the connections of a server. Thread-safe.</summary>
internal sealed class ClientLimits(ApiSecurity security) : IDisposable
{
    private const int NetworkBytes = 8;

    private readonly PartitionedRateLimiter<object>? _requests = security.MaxRate == 0
        ? null
        : PartitionedRateLimiter.Create<object, object>(client => RateLimitPartition.GetFixedWindowLimiter(
            client, _ => new() { PermitLimit = security.MaxRate, Window = TimeSpan.FromSeconds(1) }));

    private readonly PartitionedRateLimiter<IPAddress>? _connections = security.MaxConnections == 0
        ? null
        : PartitionedRateLimiter.Create<IPAddress, IPAddress>(client => RateLimitPartition.GetConcurrencyLimiter(
            client, _ => new() { PermitLimit = security.MaxConnections }));

    /// <summary>Counts a request for its token, or else for its address.</summary>
    /// <exception cref="RequestProblemException">The client has reached its limit.</exception>
    public void Count(HttpContext context, Caller? caller)
    {
        using var lease = _requests?.AttemptAcquire((object?)caller?.Name ?? ClientOf(context.Connection.RemoteIpAddress!));
        if (lease is { IsAcquired: false })
            throw new RequestProblemException(
                StatusCodes.Status429TooManyRequests,
                "Too many requests",
                $"A client may send {security.MaxRate} requests per second (RAFT_HTTP_MAX_RATE). Nothing was done.");
    }

    /// <summary>Closes a connection over the limit before it costs a handshake.</summary>
    public ConnectionDelegate LimitConnections(ConnectionDelegate next) => async connection =>
    {
        using var lease = _connections?.AttemptAcquire(ClientOf(((IPEndPoint)connection.RemoteEndPoint!).Address));
        if (lease is not { IsAcquired: false }) await next(connection).ConfigureAwait(false);
    };

    public void Dispose()
    {
        _requests?.Dispose();
        _connections?.Dispose();
    }

    /// <summary>A machine with IPv6 can choose the second half of its address.</summary>
    private static IPAddress ClientOf(IPAddress address) =>
        address is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv4MappedToIPv6: false }
            ? new IPAddress([.. address.GetAddressBytes()[..NetworkBytes], .. new byte[NetworkBytes]])
            : address;
}
