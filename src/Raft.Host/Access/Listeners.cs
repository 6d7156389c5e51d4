using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Security;
using Raft.Host.Api;

namespace Raft.Host.Access;

/// <summary>The listeners of a server: one for everything, and one for metrics and health if the options have it.</summary>
internal static class Listeners
{
    public static void Add(KestrelServerOptions kestrel, HostPort main, ApiOptions options)
    {
        var security = options.Security;
        var limits = kestrel.ApplicationServices.GetRequiredService<ClientLimits>();
        void Protect(ListenOptions listener, bool hasHttps)
        {
            // With HTTP/2, one connection could carry a hundred requests past the limit of connections.
            listener.Protocols = HttpProtocols.Http1;
            listener.Use(limits.LimitConnections);
            if (hasHttps) UseBothProtocols(listener, options.Credentials!, limits);
        }

        Listen(kestrel, main, listener => Protect(listener, security.HasHttps));
        if (security.Monitoring is not { } monitoring) return;
        Listen(kestrel, monitoring, listener =>
        {
            Protect(listener, security.MonitoringHasHttps);
            listener.Use(next => connection =>
            {
                connection.Features.Set(new MonitoringConnection());
                return next(connection);
            });
        });
    }

    /// <summary>Returns whether a request came through the listener for metrics and health.</summary>
    public static bool IsMonitoring(HttpContext context) => context.Features.Get<MonitoringConnection>() is not null;

    /// <summary>Kestrel builds its middleware from the last to the first, so the switch finds what follows TLS.</summary>
    private static void UseBothProtocols(ListenOptions listener, CredentialSource credentials, ClientLimits limits)
    {
        ConnectionDelegate? http = null;
        listener.Use(tls =>
            new ProtocolSwitch(tls, limits.LimitPlainConnections(http!), ServerLimits.FirstByteTimeout).OnConnectedAsync);
        listener.UseHttps(Handshake(credentials));
        listener.Use(next => http = next);
    }

    private static void Listen(KestrelServerOptions kestrel, HostPort address, Action<ListenOptions> configure)
    {
        if (IPAddress.TryParse(address.Host, out var ip)) kestrel.Listen(ip, address.Port, configure);
        else if (address.IsLoopback) kestrel.ListenLocalhost(address.Port, configure);
        else kestrel.ListenAnyIP(address.Port, configure);
    }

    /// <summary>Each handshake reads the certificate, so a new one needs no restart.</summary>
    private static TlsHandshakeCallbackOptions Handshake(CredentialSource credentials) => new()
    {
        OnConnection = _ => ValueTask.FromResult(new SslServerAuthenticationOptions
        {
            ServerCertificateContext = credentials.Current().Own,
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        }),
    };

    private sealed class MonitoringConnection;
}
