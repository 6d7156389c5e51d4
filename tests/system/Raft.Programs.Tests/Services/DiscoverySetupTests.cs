using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Remote;
using Raft.Actors.StateMachines.KeyValue;
using Xunit;

namespace Raft.Programs.Tests.Services;

/// <summary>What <c>WithRaftDiscovery</c> configures, and what it refuses.</summary>
public sealed class DiscoverySetupTests
{
    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task By_default_a_process_finds_itself_in_DNS_and_downs_nobody()
    {
        await using var services = new TestServices();

        var system = await services.StartAsync(akka => WithGroup(akka)
            .WithRaftDiscovery("localhost")
            .WithRemoting(remote => remote.Port = services.Ports[0])
            .WithClustering());

        await TestServices.WriteAsync(system);
        await Eventually.TrueAsync(() => Cluster.Get(system).State.Members.Count > 0);
        var member = Assert.Single(Cluster.Get(system).State.Members);
        Assert.Equal($"akka.tcp://shop@127.0.0.1:{services.Ports[0]}", $"{member.Address}");
        Assert.IsType<NoDowning>(Cluster.Get(system).DowningProvider);
    }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData("localhost:4053", "", "'localhost:4053' is not a DNS name")]
    [InlineData("localhost", "akka.discovery.method = dsn", "The method dsn can't be loaded")]
    [InlineData("localhost", "akka.discovery.method = akka-dns", "The method akka-dns can't be loaded")]
    [InlineData("localhost", "akka.cluster.seed-nodes = [\"akka.tcp://shop@127.0.0.1:PORT\"]", "Remove the seed nodes")]
    [InlineData("localhost", "akka.remote.dot-netty.tcp.public-hostname = \"0.0.0.0\"", "can't connect to 0.0.0.0")]
    [InlineData("localhost", "akka.remote.dot-netty.tcp.public-hostname = localhost", "DNS lists IP addresses")]
    public async Task A_process_that_the_others_could_not_find_says_why(string name, string hocon, string sentence)
    {
        await using var services = new TestServices();
        var own = $"akka.remote.dot-netty.tcp {{ hostname = \"127.0.0.1\", port = PORT }}\n{hocon}"
            .Replace("PORT", $"{services.Ports[0]}", StringComparison.Ordinal);

        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => services.StartAsync(akka => akka.AddHocon(own, HoconAddMode.Prepend).WithRaftDiscovery(name)));

        Assert.StartsWith("WithRaftDiscovery: ", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(sentence, refusal.Message, StringComparison.Ordinal);
    }

    private static AkkaConfigurationBuilder WithGroup(AkkaConfigurationBuilder akka) =>
        akka.WithRaft<KeyValueStore>("a", raft => (raft.NodeId, raft.BootstrapExpect) = ("n1", 1));
}
