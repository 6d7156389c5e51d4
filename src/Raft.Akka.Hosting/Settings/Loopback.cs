using System.Net;
using System.Net.Sockets;

namespace Raft.Hosting.Settings;

/// <summary>The addresses that only this machine reaches.</summary>
internal static class Loopback
{
    /// <summary>Returns a port if it is free, and otherwise any free one, so that several services can run on a laptop.</summary>
    public static int FreePort(int preferred)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, preferred));
        }
        catch (SocketException)
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port: 0));
        }

        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }
}
