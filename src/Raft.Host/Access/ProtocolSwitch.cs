using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Raft.Host.Access;

/// <summary>Lets one port answer HTTPS and plain HTTP: the first byte of a connection tells which it is.</summary>
/// <param name="tls">Serves a connection that begins with a TLS handshake.</param>
/// <param name="plain">Serves any other connection.</param>
/// <param name="timeout">How long to wait for the first byte. Then the connection is closed.</param>
internal sealed class ProtocolSwitch(ConnectionDelegate tls, ConnectionDelegate plain, TimeSpan timeout)
{
    /// <summary>The type of the first TLS record (RFC 8446 §5.1). No HTTP method begins with this byte.</summary>
    private const byte Handshake = 22;

    /// <summary>Returns whether a request came without TLS to a port with HTTPS.</summary>
    public static bool IsPlain(HttpContext context) => context.Features.Get<PlainConnection>() is not null;

    public async Task OnConnectedAsync(ConnectionContext connection)
    {
        if (await PeekAsync(connection).ConfigureAwait(false) is not { } first) return;
        if (first != Handshake) connection.Features.Set(new PlainConnection());
        await (first == Handshake ? tls : plain)(connection).ConfigureAwait(false);
    }

    /// <returns>The first byte, which stays unread; null if none arrives.</returns>
    private async Task<byte?> PeekAsync(ConnectionContext connection)
    {
        var stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        using var late = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        late.CancelAfter(timeout);
        try
        {
            var bytes = (await connection.Transport.Input.ReadAsync(late.Token).ConfigureAwait(false)).Buffer;
            byte? first = bytes.IsEmpty ? null : bytes.FirstSpan[0];
            connection.Transport.Input.AdvanceTo(bytes.Start);
            return first;
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            return null;
        }
    }

    private sealed class PlainConnection;
}
