using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Raft.Actors.Remote.Security;

namespace Raft.Actors.Remote.Tcp;

/// <summary>The bytes of a connection, with or without TLS, and who is at its other end.</summary>
/// <param name="plain">The bytes of the socket; this object closes it.</param>
internal sealed class Wire(PollingStream plain) : IDisposable
{
    /// <summary>A message of a handshake is little more than an address.</summary>
    private const int MaxHandshakeBytes = 1024;

    /// <summary>The certificate of the peer, then its intermediate CAs, in DER.</summary>
    private byte[][] _shown = [];

    /// <summary>.NET uses the TLS of the system; Windows has version 1.3 since Server 2022, which is build 20348.</summary>
    public static bool HasTls13 =>
        OperatingSystem.IsWindows() ? OperatingSystem.IsWindowsVersionAtLeast(10, 0, 20348) : !OperatingSystem.IsMacOS();

    /// <summary>The other end of the socket.</summary>
    public IPEndPoint Remote { get; } = (IPEndPoint)plain.Socket.RemoteEndPoint!;

    /// <summary>The bytes.</summary>
    public Stream Stream { get; private set; } = plain;

    /// <summary>The name that the peer has proven; null without TLS.</summary>
    public PeerName? Name { get; private set; }

    /// <summary>The certificate by which it did so, in DER; null without TLS.</summary>
    public byte[]? Certificate => _shown.FirstOrDefault();

    /// <summary>Whether an exception says that a connection has failed or was closed.</summary>
    public static bool IsBroken(Exception e) =>
        e is IOException or SocketException or InvalidOperationException or AuthenticationException or CryptographicException;

    /// <summary>Starts mutual TLS 1.3. No session is resumed, so each connection shows a certificate that is valid now.</summary>
    /// <exception cref="AuthenticationException">The peer proved no name of this cluster, or does not speak TLS.</exception>
    /// <exception cref="IOException">The peer closed the connection.</exception>
    public Task SecureAsync(Credentials credentials, bool isServer, CancellationToken cancellationToken)
    {
        var tls = new SslStream(Stream, leaveInnerStreamOpen: false, (_, certificate, chain, _) =>
        {
            var shown = certificate as X509Certificate2 ?? throw new AuthenticationException("It has no certificate.");
            _shown = [shown.RawData, .. Authorities.IntermediatesOf(chain).Select(authority => authority.RawData)];
            Name = Verify(credentials.Authorities);
            return Name is not null;
        });
        Stream = tls;
        return isServer
            ? tls.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    ServerCertificateContext = credentials.Own,
                    ClientCertificateRequired = true,
                    CertificateChainPolicy = credentials.Authorities.Policy(),
                    EnabledSslProtocols = SslProtocols.Tls13,
                    AllowTlsResume = false,
                },
                cancellationToken)
            : tls.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = "",
                    ClientCertificateContext = credentials.Own,
                    CertificateChainPolicy = credentials.Authorities.Policy(),
                    EnabledSslProtocols = SslProtocols.Tls13,
                    AllowTlsResume = false,
                },
                cancellationToken);
    }

    /// <summary>Returns the name that the peer's certificate proves now.</summary>
    /// <exception cref="AuthenticationException">It proves no name of this cluster.</exception>
    public PeerName Verify(Authorities authorities)
    {
        X509Certificate2[] shown = [.. _shown.Select(bytes => X509CertificateLoader.LoadCertificate(bytes))];
        try
        {
            return authorities.Verify(shown[0], shown[1..]);
        }
        finally
        {
            foreach (var certificate in shown) certificate.Dispose();
        }
    }

    /// <summary>Sends a frame, before Akka.Remote has the connection.</summary>
    public ValueTask WriteHandshakeAsync(byte[] message, CancellationToken cancellationToken)
    {
        byte[] frame = [.. new byte[FrameReader.HeaderBytes], .. message];
        BinaryPrimitives.WriteInt32LittleEndian(frame, message.Length);
        return Stream.WriteAsync(frame, cancellationToken);
    }

    /// <summary>Reads one frame and nothing behind it, before Akka.Remote has the connection.</summary>
    /// <exception cref="FormatException">The frame is too long for a handshake.</exception>
    public async Task<byte[]> ReadHandshakeAsync(CancellationToken cancellationToken)
    {
        var header = new byte[FrameReader.HeaderBytes];
        await Stream.ReadExactlyAsync(header, cancellationToken).ConfigureAwait(false);
        var length = BinaryPrimitives.ReadUInt32LittleEndian(header);
        var frame = length <= MaxHandshakeBytes ? new byte[length] : throw new FormatException("The first message is too long.");
        await Stream.ReadExactlyAsync(frame, cancellationToken).ConfigureAwait(false);
        return frame;
    }

    /// <summary>No thread will block in a read of this connection.</summary>
    public void ReadInPool() => plain.IsWatched = true;

    /// <summary>Closes the connection. What the peer was too slow to take is lost.</summary>
    public void Dispose()
    {
        try
        {
            // Without it, the peer could lose what it has received but not read.
            plain.Socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (IsBroken(e))
        {
            // The connection is closed already.
        }

        Stream.Dispose();
    }
}
