using System.Net;
using System.Net.Sockets;

namespace Raft.Hosting.Settings;

/// <summary>
/// Chooses the loopback port of a sole node, so that several services can run on a laptop. The node listens only later, and
/// another one may look meanwhile. So it first claims the port: it binds the UDP port of that number, which only one socket can
/// have, which is in no transport's way, and which the system frees if the process dies.
/// </summary>
internal sealed class SolePort : IDisposable
{
    private Socket? _claim;

    /// <summary>Returns a port if it is free and no other node has claimed it, and otherwise any free one.</summary>
    public int Choose(int preferred)
    {
        using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            _claim = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            _claim.Bind(new IPEndPoint(IPAddress.Loopback, preferred));
            probe.Bind(new IPEndPoint(IPAddress.Loopback, preferred));
        }
        catch (SocketException)
        {
            Dispose();
            probe.Bind(new IPEndPoint(IPAddress.Loopback, port: 0));
        }

        return ((IPEndPoint)probe.LocalEndPoint!).Port;
    }

    /// <summary>Ends the claim, because the node listens or never will.</summary>
    public void Dispose() => _claim?.Dispose();
}
