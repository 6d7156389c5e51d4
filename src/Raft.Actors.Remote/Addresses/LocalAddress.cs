using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Raft.Actors.Membership;

namespace Raft.Actors.Remote.Addresses;

/// <summary>Chooses the IP address of this machine that other processes connect to.</summary>
internal static class LocalAddress
{
    /// <summary>The default port of Akka.Remote.</summary>
    public const int DefaultPort = 4053;

    /// <summary>An unused address for documentation (RFC 5737): traffic to it takes the default route.</summary>
    private static readonly IPEndPoint Elsewhere = new(IPAddress.Parse("192.0.2.1"), DefaultPort);

    /// <summary>
    /// Ignores loopback: a machine that reaches a seed node over loopback, such as itself, is reached by others elsewhere.
    /// </summary>
    public static (HostPort Address, string Why) Choose(IReadOnlyList<HostPort> seeds, int port)
    {
        var towards = Seed.LookUpAsync(seeds, advertised: []).GetAwaiter().GetResult()
            .SelectMany(
                seed => seed.Addresses, (seed, address) => (seed.Written, Own: SourceTowards(IPEndPoint.Parse($"{address}"))))
            .Where(t => t.Own is not null)
            .OrderBy(t => IPAddress.IsLoopback(t.Own!))
            .FirstOrDefault();
        var (own, why) = towards.Own is { } source ? (source, $"its address on the route to {towards.Written}")
            : SourceTowards(Elsewhere) is { } outwards ? (
                outwards, "its address on the default route, because no seed node resolves yet")
            : FirstOfNetworks() is { } first ? (first, "its first address, because no seed node resolves yet")
            : (IPAddress.Loopback, "because this machine has no network");
        return (new HostPort(HostAndPort.HostOf(own), port), why);
    }

    /// <summary>
    /// Returns the source address of the route to another address. Connecting a UDP socket determines it and sends nothing.
    /// </summary>
    private static IPAddress? SourceTowards(IPEndPoint other)
    {
        try
        {
            using var socket = new Socket(other.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(other);
            return ((IPEndPoint)socket.LocalEndPoint!).Address;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private static IPAddress? FirstOfNetworks() => NetworkInterface.GetAllNetworkInterfaces()
        .Where(i => i.OperationalStatus == OperationalStatus.Up)
        .SelectMany(i => i.GetIPProperties().UnicastAddresses)
        .Select(a => a.Address)
        .FirstOrDefault(a => a.AddressFamily == AddressFamily.InterNetwork && !IPAddress.IsLoopback(a));
}
