using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Event;
using Akka.Remote.Transport;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Tcp;
using Raft.Programs.Addresses;
using Raft.Programs.Hosting;
using Raft.Programs.Security;
using Xunit;

namespace Raft.Programs.Tests.Remoting;

/// <summary>Real sockets to the process of n1, from that of n2 and from hostile peers.</summary>
public sealed class TlsTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly string _folder = Directory.CreateTempSubdirectory("raft-tls").FullName;
    private readonly List<ActorSystem> _systems = [];
    private readonly ActorSystem _n1;
    private readonly ActorSystem _n2;

    public TlsTests() => (_n1, _n2) = (Start("n1"), Start("n2"));

    private string Authority => File.ReadAllText(new CertificateFolder(_folder).Authority);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(s => s.Terminate()));
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Two_processes_prove_their_names_to_each_other()
    {
        await AssertServesAsync();

        Assert.Equal((Node("n2"), Node("n1")), (Dialer.Of(_n1).NameAt(At(_n2)), Dialer.Of(_n2).NameAt(At(_n1))));
        Assert.Equal((0, 0), (Refusals.Of(_n1).Connections, Refusals.Of(_n1).Messages));
    }

    [Fact]
    public async Task A_peer_with_an_intermediate_CA_that_only_it_has_is_accepted_and_stays_connected()
    {
        var (authority, folder) = (new OperatorAuthority(), Path.Combine(_folder, "own"));
        authority.Write(folder, "n3");
        File.AppendAllText(new CertificateFolder(_folder).Bundle, authority.Root);
        File.AppendAllText(new CertificateFolder(folder).Bundle, Certificates.WithoutKey(Authority));
        var n3 = Start("n3", new PeerSecurity { Folder = folder });

        using var wire = await Dialer.Of(_n1).DialAsync(At(n3));

        Assert.Equal("hello", await n3.ActorSelection($"{At(_n1)}/user/joining").Ask<string>("hello", Patience));
        Assert.Equal(Node("n3"), wire.Verify(Dialer.Of(_n1).Credentials!.Current().Authorities));
    }

    [Theory]
    [InlineData("no TLS")]
    [InlineData("TLS 1.2")]
    [InlineData("no certificate")]
    [InlineData("another CA")]
    [InlineData("another cluster")]
    [InlineData("another node's address")]
    [InlineData("a gateway at a node's address")]
    public async Task A_hostile_peer_loses_its_connection_and_nothing_else_happens(string attack)
    {
        var now = DateTimeOffset.UtcNow;
        var certificate = attack switch
        {
            "no certificate" => null,
            "another CA" => Certificates.Issue(Certificates.NewAuthority(now), Node("n2"), now),
            "another cluster" => Certificates.Issue(Authority, new PeerName("other", PeerKind.Node, "n2"), now),
            "another node's address" => Certificates.Issue(Authority, Node("n3"), now),
            "a gateway at a node's address" => Certificates.Issue(Authority, new PeerName("raft", PeerKind.Gateway), now),
            _ => Certificates.Issue(Authority, Node("n2"), now),
        };
#pragma warning disable CA5398 // The version is the attack.
        SslProtocols? version = attack switch { "no TLS" => null, "TLS 1.2" => SslProtocols.Tls12, _ => SslProtocols.None };
#pragma warning restore CA5398
        using var client = await ConnectAsync();

        Assert.False(await IsGreetedAsync(client, certificate, version));

        await ClosedAsync(client);
        Assert.Equal(1, Refusals.Of(_n1).Connections);
        await AssertServesAsync();
    }

    [Fact]
    public async Task An_open_connection_closes_when_the_CA_of_its_peer_is_retired()
    {
        using var client = await ConnectAsync();
        var certificate = Certificates.Issue(Authority, Node("n2"), DateTimeOffset.UtcNow);
        var folder = new CertificateFolder(_folder);
        folder.RotateAuthority(DateTimeOffset.UtcNow);
        Assert.True(await IsGreetedAsync(client, certificate, SslProtocols.None));

        folder.RetireAuthorities();

        await ClosedAsync(client);
        Assert.NotEqual(0, Refusals.Of(_n1).Connections);
    }

    /// <summary>Hazard 33.</summary>
    [Fact]
    public async Task A_process_that_dials_a_peer_that_it_does_not_trust_goes_on()
    {
        var stranger = At(Start("n3", Path.Combine(_folder, "other")));
        var errors = Inbox.Create(_n1);
        _n1.EventStream.Subscribe(errors.Receiver, typeof(DeadLetter));

        _n1.ActorSelection($"{stranger}/user/joining").Tell("secret");

        await errors.ReceiveAsync(Patience);
        await Assert.ThrowsAsync<InvalidAssociationException>(() => Dialer.Of(_n1).DialAsync(stranger));
        Assert.Null(Dialer.Of(_n1).NameAt(stranger));
        await AssertServesAsync();
    }

    [Fact]
    public async Task Who_passes_a_connection_on_to_a_node_does_not_get_its_name()
    {
        using var relay = new TcpListener(IPAddress.Loopback, 0);
        relay.Start();
        var address = At(_n1).WithPort(((IPEndPoint)relay.LocalEndpoint).Port);

        var proof = Dialer.Of(_n2).ProveAsync(address);
        using var from = await relay.AcceptTcpClientAsync();
        using var to = await ConnectAsync();
        _ = from.GetStream().CopyToAsync(to.GetStream());
        _ = to.GetStream().CopyToAsync(from.GetStream());
        await proof.WaitAsync(Patience);

        Assert.Null(Dialer.Of(_n2).NameAt(address));
        Assert.Equal(1, Refusals.Of(_n2).Connections);
    }

    [Fact]
    public async Task One_address_cannot_keep_more_handshakes_pending_than_its_limit()
    {
        var silent = new List<TcpClient>();
        for (var i = 0; i <= 64; i++) silent.Add(await ConnectAsync());

        await ClosedAsync(silent[^1]);

        Assert.Equal(1, Refusals.Of(_n1).Connections);
        silent.ForEach(client => client.Dispose());
    }

    private static PeerName Node(string name) => new("raft", PeerKind.Node, name);

    private static Address At(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;

    private static async Task ClosedAsync(TcpClient client)
    {
        using var patience = new CancellationTokenSource(Patience);
        try
        {
            while (await client.Client.ReceiveAsync(new byte[4096], patience.Token) > 0)
            {
                // Heartbeats and alerts come before the end.
            }
        }
        catch (SocketException)
        {
            // A reset closes the connection, too.
        }
    }

    /// <summary>Claims the address of n2, and returns whether Akka.Remote answers with its own handshake.</summary>
    private async Task<bool> IsGreetedAsync(TcpClient client, string? certificate, SslProtocols? version)
    {
        using var patience = new CancellationTokenSource(Patience);
        Stream stream = client.GetStream();
        try
        {
            if (version is { } protocols)
            {
                var tls = new SslStream(stream, leaveInnerStreamOpen: true, (_, shown, _, _) => shown is not null);
                var options = new SslClientAuthenticationOptions { TargetHost = "", EnabledSslProtocols = protocols };
                if (certificate is not null)
                    options.ClientCertificateContext = SslStreamCertificateContext.Create(
                        X509Certificate2.CreateFromPem(certificate, certificate), null, offline: true);
                await tls.AuthenticateAsClientAsync(options, patience.Token);
                stream = tls;
            }

            new FrameWriter(stream, () => { }).Write(Frames.Handshake("127.0.0.1", At(_n2).Port!.Value));
            var greeting = FrameReader.HeaderBytes + Dialer.Greeting(At(_n1)).Length;
            await stream.ReadExactlyAsync(new byte[greeting + 1], patience.Token);
            return true;
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            return false;
        }
    }

    private async Task<TcpClient> ConnectAsync()
    {
        var client = new TcpClient();
        await client.ConnectAsync("127.0.0.1", At(_n1).Port!.Value);
        return client;
    }

    private async Task AssertServesAsync() =>
        Assert.Equal("hello", await _n2.ActorSelection($"{At(_n1)}/user/joining").Ask<string>("hello", Patience));

    private ActorSystem Start(string node, string? folder = null) => Start(node, PeerSecurity.Automatic(folder ?? _folder));

    private ActorSystem Start(string node, PeerSecurity security)
    {
        var address = new OwnAddress(new HostPort("127.0.0.1", 0));
        var config = Hocon.Parse("the test", Hocon.Remote(address) + """
            akka { loglevel = OFF, actor.provider = remote }
            akka.remote.transport-failure-detector.acceptable-heartbeat-pause = 600s
            akka.remote.dot-netty.tcp { connection-timeout = 600s, tls { handshake-timeout = 600s, recheck-interval = 200ms } }
            """).WithFallback(Hocon.Load("common.conf"));
        var system = ActorSystems.Start("raft", address, config, security, Node(node));
        system.ActorOf(Props.Create(() => new Echo()), "joining");
        _systems.Add(system);
        return system;
    }
}
