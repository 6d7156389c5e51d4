using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Configuration;
using Raft.Hosting.Settings;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>Services without members on one machine. A port of the test stands for the one that they all prefer.</summary>
public sealed class SolePortTests : IDisposable
{
    private readonly TempFolder _one = new();
    private readonly TempFolder _other = new();
    private readonly int _preferred = RaftProcess.FreePorts(1);

    public void Dispose()
    {
        _one.Dispose();
        _other.Dispose();
    }

    [Theory]
    [InlineData("Tls=true")]
    [InlineData("Tls=false")]
    public async Task Of_two_nodes_that_choose_before_either_listens_only_the_first_gets_the_preferred_port(string transport)
    {
        var (first, second) = (Choose(_one, transport), Choose(_other, transport));

        await using var overtaking = await Service.StartAsync(second);
        await using var overtaken = await Service.StartAsync(first);

        Assert.Equal(_preferred, PortOf(overtaken));
        Assert.NotEqual(_preferred, PortOf(overtaking));
    }

    [Fact]
    public async Task A_node_that_finds_the_port_in_use_takes_another_and_does_not_keep_it_from_the_next_node()
    {
        using var program = new TcpListener(IPAddress.Loopback, _preferred);
        program.Start();
        await using var running = await Service.StartAsync(Choose(_one, "Tls=false"));
        program.Stop();

        await using var next = await Service.StartAsync(Choose(_other, "Tls=false"));

        Assert.NotEqual(_preferred, PortOf(running));
        Assert.Equal(_preferred, PortOf(next));
    }

    [Theory]
    [InlineData("Tls=true")]
    [InlineData("Tls=false")]
    public async Task A_node_does_not_share_the_port_of_another_but_gets_it_as_soon_as_that_has_stopped(string transport)
    {
        Task<Service> StartAsync(TempFolder root) => Service.StartAsync(
            root, raft => raft.AddStateMachine<Seats>("seats"), transport, "NodeId=n1", $"Members=n1=127.0.0.1:{_preferred}");
        using var lingering = new TcpClient();
        await using (await StartAsync(_one))
        {
            await lingering.ConnectAsync(IPAddress.Loopback, _preferred);

            var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync(_other));

            Assert.Matches($"^Raft can't listen .*:{_preferred}", refused.Message);
        }

        await using var next = await StartAsync(_one);
        Assert.Equal(_preferred, PortOf(next));
    }

    private static int? PortOf(Service service) => ((ExtendedActorSystem)service.Get<ActorSystem>()).Provider.DefaultAddress.Port;

    /// <summary>Returns a service that has chosen its port, and does not listen yet.</summary>
    private WebApplication Choose(TempFolder root, string transport)
    {
        var app = Service.Builder(root, "Production", transport).UseRaft(raft => raft.AddStateMachine<Seats>("seats")).Build();
        BuiltSettings.Of(app.Services).PreferredPort = _preferred;
        _ = app.Services.GetRequiredService<AkkaConfigurationBuilder>();
        return app;
    }
}
