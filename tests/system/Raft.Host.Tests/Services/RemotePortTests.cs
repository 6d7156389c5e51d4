using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.StateMachines.KeyValue;
using Raft.ReplicatedActors.Hosting;
using Xunit;

namespace Raft.Host.Tests.Services;

/// <summary>Without TLS, a service listens only on loopback.</summary>
public sealed class RemotePortTests
{
    /// <summary>No machine has this address (RFC 5737), so only a refusal before Akka.Remote listens can name it.</summary>
    private const string Elsewhere = "192.0.2.1";

    private const string Tcp = "akka.remote.dot-netty.tcp";

    [Fact]
    public Task A_node_whose_member_is_on_a_network_is_refused() => RefusedAsync(akka => Node(akka, Elsewhere));

    [Fact]
    public Task A_node_whose_application_has_set_up_the_remoting_is_refused() =>
        RefusedAsync(akka => Node(akka, "127.0.0.1").AddHocon($"{Tcp}.hostname = {Elsewhere}", HoconAddMode.Prepend));

    [Fact]
    public Task A_client_is_refused() => RefusedAsync(akka => akka.WithReplicatedActorsClient(
        "tills", client => (client.Contacts, client.Address) = (["n1=127.0.0.1:4053"], $"{Elsewhere}:4053")));

    [Theory]
    [InlineData($"{Tcp}.hostname = \"\"", true)]
    [InlineData($"{Tcp}.hostname = \"::\"", true)]
    [InlineData($"{Tcp}.hostname = \"::1\"", false)]
    [InlineData($"{Tcp}.hostname = LocalHost", false)]
    [InlineData($"{Tcp} {{ hostname = {Elsewhere}, enable-ssl = on }}", false)]
    [InlineData($"{Tcp}.hostname = {Elsewhere}, akka.remote.raft-insecure = on", false)]
    public void TLS_or_a_setting_that_says_so_allows_a_network(string hocon, bool isRefused) =>
        Assert.Equal(isRefused, RemotePort.WhyRefused(ConfigurationFactory.ParseString(hocon)) is not null);

    private static AkkaConfigurationBuilder Node(AkkaConfigurationBuilder akka, string host) => akka.WithRaft("keys", raft =>
    {
        (raft.NodeId, raft.Members, raft.AllowInMemoryJournal) = ("n1", [$"n1={host}:4053"], true);
        raft.StateMachine = () => new KeyValueStore();
    });

    private static async Task RefusedAsync(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddAkka("shop", akka => configure(akka.AddHocon(Shop.Quiet, HoconAddMode.Append)));
        using var host = builder.Build();

        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => host.StartAsync());

        Assert.All(
            [Elsewhere, "WithRaftTls", "akka.remote.raft-insecure = on"],
            text => Assert.Contains(text, refusal.Message, StringComparison.Ordinal));
    }
}
