using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration.Hocon;
using Akka.Hosting;
using Akka.Serialization;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Remote;
using Raft.Actors.Remote.Dispatching;
using Raft.Actors.Remote.Tcp;
using Raft.Actors.StateMachines.KeyValue;
using Xunit;

namespace Raft.Programs.Tests.Services;

/// <summary>What <c>WithRaftTls</c> configures, and what it refuses.</summary>
#pragma warning disable CA1001 // xunit calls DisposeAsync.
public sealed class ServiceSetupTests : IAsyncLifetime
#pragma warning restore CA1001
{
    private const string Tcp = "akka.remote.dot-netty.tcp";

    private readonly TestServices _services = new();

    private string Certs => _services.Folder("certs");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _services.DisposeAsync();

    [Fact]
    public void A_service_has_the_values_of_the_program()
    {
        static IEnumerable<string> Leaves(HoconValue value, string path) => value.IsObject()
            ? value.GetObject().Items.SelectMany(item => Leaves(item.Value, $"{path}.{item.Key}"))
            : [$"{path} = {(value.IsArray() ? string.Join(' ', value.GetStringList()) : value.GetString())}"];
        var program = Leaves(Programs.Hosting.Hocon.Load("common.conf").Root, "").ToArray();
        var service = Leaves(RaftTlsExtensions.Defaults.Root, "").ToArray();

        Assert.Empty(service.Except(program));
        Assert.DoesNotContain(program.Except(service), leaf => leaf.Contains("accepted-messages", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Before_or_after_WithRaft_it_sets_the_dispatchers_and_the_scheduler(bool isFirst)
    {
        var system = await _services.StartAsync(akka => _ = isFirst ? WithNode(WithTls(akka)) : WithTls(WithNode(akka)));

        Assert.IsType<QuietScheduler>(system.Scheduler);
        Assert.Equal("akka.remote.default-remote-dispatcher", system.Settings.Config.GetString(RaftDispatchers.Nodes));
        Assert.Equal("akka.actor.own-batch-dispatcher", system.Settings.Config.GetString(RaftDispatchers.StateMachines));
        Assert.Equal("raft://shop/node/n1", Dialer.Of(system).Credentials!.Name.ToString());
    }

    [Fact]
    public async Task A_service_keeps_its_own_scheduler_dispatchers_and_serializers()
    {
        const string Own = """
            akka.scheduler.implementation = "Akka.Actor.HashedWheelTimerScheduler"
            akka.actor.raft-state-machine-dispatcher = "akka.actor.internal-dispatcher"
            """;

        var system = await _services.StartAsync(akka => WithTls(WithNode(akka.AddHocon(Own, HoconAddMode.Prepend)))
            .WithCustomSerializer("own", [typeof(Uri)], owner => new NullSerializer(owner)));

        await TestServices.WriteAsync(system);
        Assert.IsType<HashedWheelTimerScheduler>(system.Scheduler);
        Assert.Equal("akka.actor.internal-dispatcher", system.Settings.Config.GetString(RaftDispatchers.StateMachines));
        Assert.IsType<NullSerializer>(system.Serialization.FindSerializerForType(typeof(Uri)));
    }

    [Theory]
    [InlineData("", "Create it with 'RAFT_CLUSTER=shop raft cert node n1'")]
    [InlineData($"{Tcp}.enable-ssl = on", "enable-ssl is on")]
    [InlineData($"{Tcp}.transport-class = \"Akka.Remote.Transport.DotNetty.TcpTransport,Akka.Remote\"", "another transport")]
    [InlineData($"akka.remote.enabled-transports = [\"{Tcp}\", \"akka.remote.dot-netty.udp\"]", "may name only")]
    [InlineData("raft.groups.a.node-id = \"\"", "Set options.NodeId")]
    [InlineData("raft.groups.a.node-id = \"n/1\"", "No certificate can name")]
    public async Task A_process_that_could_not_prove_its_name_says_why_and_never_listens(string hocon, string sentence)
    {
        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => _services.StartAsync(
            akka => WithNode(akka.WithRaftTls(Certs)).AddHocon($"unused = 1\n{hocon}", HoconAddMode.Prepend)));

        Assert.StartsWith("WithRaftTls: ", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(sentence, refusal.Message, StringComparison.Ordinal);
        using var client = new TcpClient();
        await Assert.ThrowsAsync<SocketException>(() => client.ConnectAsync("127.0.0.1", _services.Ports[0]));
    }

    [Fact]
    public async Task A_second_call_is_refused()
    {
        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => _services.StartAsync(akka => WithTls(WithTls(akka))));

        Assert.Contains("called twice", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "127.0.0.1", true)]
    [InlineData(true, "0.0.0.0", false)]
    [InlineData(false, "127.0.0.1", false)]
    public async Task Without_TLS_1_3_only_a_process_in_development_starts_and_only_on_loopback(
        bool creates, string host, bool starts)
    {
        var start = _services.StartAsync(akka => WithNode(akka)
            .AddHocon($"{Tcp}.hostname = \"{host}\"", HoconAddMode.Prepend)
            .WithRaftTls(Certs, tls => (tls.CreateCertificates, tls.HasTls13) = (creates, false)));

        if (starts)
        {
            await TestServices.WriteAsync(await start);
            return;
        }

        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => start);
        Assert.Contains("lacks TLS 1.3", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_name_that_would_leave_the_folder_gets_no_certificate()
    {
        Assert.Throws<RaftConfigurationException>(() => RaftCertificates.Issue(Certs, "shop", "../n1", Certs));

        Assert.False(Directory.Exists(Certs));
    }

    private AkkaConfigurationBuilder WithNode(AkkaConfigurationBuilder akka) =>
        akka.WithRaft<KeyValueStore>("a", _services.Node(1, members: 1));

    private AkkaConfigurationBuilder WithTls(AkkaConfigurationBuilder akka) =>
        akka.WithRaftTls(Certs, tls => tls.CreateCertificates = true);
}
