using Akka.Actor;
using Akka.Configuration;
using Raft.Programs.Hosting;
using Xunit;

namespace Raft.Programs.Tests.Remoting;

/// <summary>ActorSystems with the programs' transport, and with that of Akka.NET, over loopback.</summary>
public sealed class TcpTransportTests : IAsyncLifetime
{
    private const string Ours = "Raft.Actors.Remote.Tcp.TcpTransport, Raft.Actors.Remote";
    private const string Akkas = "Akka.Remote.Transport.DotNetty.TcpTransport,Akka.Remote";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);
    private readonly List<ActorSystem> _systems = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_systems.Select(s => s.Terminate()));

    [Theory]
    [InlineData(Ours, Ours, "127.0.0.1")]
    [InlineData(Ours, Akkas, "127.0.0.1")]
    [InlineData(Akkas, Ours, "127.0.0.1")]
    [InlineData(Ours, Ours, "localhost")]
    [InlineData(Ours, Ours, "::1")]
    public async Task Processes_with_either_transport_understand_each_other(string asker, string answerer, string host)
    {
        var server = Start(answerer, host);
        server.ActorOf(Props.Create(() => new Echo()), "joining");
        var address = ((ExtendedActorSystem)server).Provider.DefaultAddress;

        var answer = await Start(asker, host).ActorSelection($"{address}/user/joining").Ask<string>("hello", Patience);

        Assert.Equal("hello", answer);
    }

    [Fact]
    public async Task An_address_where_nobody_listens_refuses_and_one_where_somebody_starts_later_answers()
    {
        var first = Start(Ours, "127.0.0.1");
        var port = ((ExtendedActorSystem)first).Provider.DefaultAddress.Port!.Value;
        await first.Terminate();
        var asker = Start(Ours, "127.0.0.1");
        var echo = asker.ActorSelection($"akka.tcp://remoting@127.0.0.1:{port}/user/joining");
        await Assert.ThrowsAsync<AskTimeoutException>(() => echo.Ask<string>("hello", TimeSpan.FromMilliseconds(300)));

        Start(Ours, "127.0.0.1", port).ActorOf(Props.Create(() => new Echo()), "joining");

        using var patience = new CancellationTokenSource(Patience);
        while (true)
        {
            patience.Token.ThrowIfCancellationRequested();
            try
            {
                Assert.Equal("hello", await echo.Ask<string>("hello", TimeSpan.FromMilliseconds(300)));
                return;
            }
            catch (AskTimeoutException)
            {
                // Akka.Remote tries to connect again after retry-gate-closed-for.
            }
        }
    }

    private ActorSystem Start(string transport, string host, int port = 0)
    {
        var system = ActorSystem.Create("remoting", ConfigurationFactory.ParseString($$"""
            akka.loglevel = OFF
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { transport-class = "{{transport}}", hostname = "{{host}}", port = {{port}} }
            """).WithFallback(Hocon.Load("common.conf")));
        _systems.Add(system);
        return system;
    }
}
