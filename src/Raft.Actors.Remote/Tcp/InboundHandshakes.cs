using System.Net;
using System.Security.Authentication;
using Akka.Actor;

namespace Raft.Actors.Remote.Tcp;

/// <summary>
/// Admits the connections that others open with TLS. Akka.Remote learns of one only after its peer has proven a name, and that it
/// listens at the address that it claims. A failure closes that connection and nothing else (hazard 33). Thread-safe.
/// </summary>
internal sealed class InboundHandshakes(TcpSettings settings, Dialer dialer, Refusals refusals)
{
    private readonly List<IPAddress> _pending = [];

    /// <summary>Checks a connection.</summary>
    /// <param name="wire">The connection.</param>
    /// <param name="local">The address of this process.</param>
    /// <returns>The peer's address and its first frame; null if the caller must close the connection.</returns>
    public async Task<(Address Origin, byte[] Frame)?> AdmitAsync(Wire wire, Address local)
    {
        var source = wire.Remote.Address;
        if (!TryBegin(source)) return Refuse(wire, "Too many handshakes are pending.");
        using var timeout = new CancellationTokenSource(settings.HandshakeTimeout);
        try
        {
            // The thread that accepts connections must not compute handshakes.
            await Task.Yield();
            await wire.SecureAsync(dialer.Credentials!.Current(), isServer: true, timeout.Token).ConfigureAwait(false);
            await wire.WriteHandshakeAsync(Dialer.Greeting(local), timeout.Token).ConfigureAwait(false);
            var frame = await wire.ReadHandshakeAsync(timeout.Token).ConfigureAwait(false);
            var origin = FrameFilter.OriginOf(frame, local);
            if (dialer.NameAt(origin) != wire.Name) await dialer.ProveAsync(origin).ConfigureAwait(false);
            return dialer.NameAt(origin) is { } name && name == wire.Name
                ? (origin, frame)
                : Refuse(wire, $"{wire.Name} claims the address {origin.Host}:{origin.Port}, but does not answer there.");
        }
        catch (Exception e) when (e is AuthenticationException or FormatException)
        {
            var why = e.GetBaseException().Message.TrimEnd('.');
            return Refuse(wire, $"{why}. Check its {dialer.SettingNames.Certificates} if it is one of your processes.");
        }
        catch (Exception e) when (Wire.IsBroken(e) || e is OperationCanceledException)
        {
            // A port check ends like this, and a peer that only wanted to see who listens here.
            return null;
        }
        finally
        {
            lock (_pending) _pending.Remove(source);
        }
    }

    private bool TryBegin(IPAddress source)
    {
        lock (_pending)
        {
            if (_pending.Count >= settings.MaxHandshakes || _pending.Count(source.Equals) >= settings.MaxHandshakesPerAddress)
                return false;
            _pending.Add(source);
            return true;
        }
    }

    private (Address, byte[])? Refuse(Wire wire, string why)
    {
        refusals.OnConnection($"A connection from {wire.Remote.Address} was refused. {why}");
        return null;
    }
}
