using System.Net;
using System.Net.Sockets;
using Akka.Configuration;

namespace Raft.Actors.Remote.Tcp;

/// <summary>The keys of <c>akka.remote.dot-netty.tcp</c> that <see cref="TcpTransport"/> reads.</summary>
/// <param name="config">That section.</param>
internal sealed class TcpSettings(Config config)
{
    /// <summary>The path of the section.</summary>
    public const string Section = "akka.remote.dot-netty.tcp";

    private readonly int _sendBufferBytes = (int)(config.GetByteSize("send-buffer-size") ?? 0);
    private readonly int _receiveBufferBytes = (int)(config.GetByteSize("receive-buffer-size") ?? 0);

    /// <summary>The host name or IP address on which the process listens.</summary>
    public string Host { get; } = config.GetString("hostname") is { Length: > 0 } host ? host : "0.0.0.0";

    /// <summary>The port on which the process listens; 0 for a free one.</summary>
    public int Port { get; } = config.GetInt("port");

    /// <summary>The host name or IP address that other processes use; null for that of the listener.</summary>
    public string? PublicHost { get; } = Url(config.GetString("public-hostname")) ?? Url(config.GetString("hostname"));

    /// <summary>The port that other processes use; null for that of the listener.</summary>
    public int? PublicPort { get; } = config.GetInt("public-port") is > 0 and var port ? port : null;

    /// <summary>The version of IP for host names.</summary>
    public AddressFamily Family { get; } =
        config.GetBoolean("dns-use-ipv6") ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork;

    /// <summary>Maximum number of connections that wait to be accepted.</summary>
    public int Backlog { get; } = config.GetInt("backlog", 4096);

    /// <summary>Maximum length of a message in bytes.</summary>
    public int MaxFrameBytes { get; } = (int)(config.GetByteSize("maximum-frame-size") ?? 128_000);

    /// <summary>How long an attempt to connect may take.</summary>
    public TimeSpan ConnectTimeout { get; } = config.GetTimeSpan("connection-timeout");

    /// <summary>How long a peer may take to prove its name.</summary>
    public TimeSpan HandshakeTimeout { get; } = config.GetTimeSpan("tls.handshake-timeout");

    /// <summary>Maximum number of connections whose peers have not proven their names yet.</summary>
    public int MaxHandshakes { get; } = config.GetInt("tls.max-handshakes");

    /// <summary>Maximum number of those from one IP address.</summary>
    public int MaxHandshakesPerAddress { get; } = config.GetInt("tls.max-handshakes-per-address");

    /// <summary>How often the certificates of open connections are checked again.</summary>
    public TimeSpan RecheckInterval { get; } = config.GetTimeSpan("tls.recheck-interval");

    /// <summary>Returns whether the configuration of an ActorSystem selects <see cref="TcpTransport"/>.</summary>
    public static bool NamesOwnTransport(Config system) =>
        typeof(TcpTransport).IsAssignableFrom(Type.GetType(system.GetString($"{Section}.transport-class", "")));

    /// <summary>Sets the options of a connection.</summary>
    public void Apply(Socket socket)
    {
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        if (_sendBufferBytes > 0) socket.SendBufferSize = _sendBufferBytes;
        if (_receiveBufferBytes > 0) socket.ReceiveBufferSize = _receiveBufferBytes;
    }

    /// <summary>Returns a host as addresses of actors contain it: IPv6 in brackets; null for an empty text.</summary>
    private static string? Url(string? host) =>
        string.IsNullOrEmpty(host) ? null
        : IPAddress.TryParse(host, out var ip) && ip.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{ip}]"
        : host;
}
