using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Remote;
using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Tcp;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Programs.Tests.Remoting;
using Xunit;
using static Raft.Programs.Tests.Services.TestServices;

namespace Raft.Programs.Tests.Services;

/// <summary>Processes of a service that call <c>WithRaftTls</c>, on real sockets.</summary>
#pragma warning disable CA1001 // xunit calls DisposeAsync.
[Trait(Lane.Name, Lane.CI)]
public sealed class ServiceTlsTests : IAsyncLifetime
#pragma warning restore CA1001
{
    private readonly TestServices _services = new();

    private string Certs => _services.Folder("certs");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _services.DisposeAsync();

    /// <summary>Hazard 33.</summary>
    [Fact]
    public async Task A_node_that_restarts_without_TLS_or_with_a_foreign_CA_harms_nobody()
    {
        var nodes = await _services.StartThreeAsync((akka, n) => Tls(akka).WithRaft<KeyValueStore>("a", _services.Node(n)));
        await WriteAsync(nodes[0]);

        foreach (var folder in (string?[])[null, _services.Folder("foreign")])
        {
            await nodes[2].Terminate();
            var refused = nodes[..2].Select(node => Refusals.Of(node).Connections).ToArray();
            nodes[2] = await _services.StartAsync(
                akka => (folder is null ? akka : Tls(akka, folder)).WithRaft<KeyValueStore>("a", _services.Node(3)));

            await Eventually.TrueAsync(() => refused.Zip(nodes).All(node => Refusals.Of(node.Second).Connections > node.First));
            await Task.WhenAll(nodes[..2].Select(node => WriteAsync(node)));
            var alone = await Assert.ThrowsAsync<NodeDownException>(() => GroupOf(nodes[2]).GetStatusAsync(Patience));
            Assert.Contains("has no cluster yet", alone.Message, StringComparison.Ordinal);
        }
    }

    /// <summary>Hazard R6.</summary>
    [Fact]
    public async Task A_node_cannot_speak_under_the_name_of_another()
    {
        var nodes = await _services.StartThreeAsync((akka, n) => Tls(akka).WithRaft<KeyValueStore>("a", _services.Node(n)));
        await WriteAsync(nodes[0]);
        var n1 = Resolve(nodes[2], nodes[0], "/user/raft-a");
        var before = await n1.Ask<NodeStatus>(GetStatus.Instance, Patience);
        var (term, inbox) = (new Term(1_000_000), Inbox.Create(nodes[2]));
        RequestVote VoteFor(string node) => new(before.ClusterId, new NodeId(node), term, LogIndex.Zero, term, isTransfer: true)
        {
            Journal = new JournalStamp(Number: 0, Position: 1),
        };

        n1.Tell(VoteFor("n2"), inbox.Receiver);
        n1.Tell(VoteFor("n2"), Resolve(nodes[2], nodes[1], "/user/raft-a"));

        Assert.True((await n1.Ask<NodeStatus>(GetStatus.Instance, Patience)).Term < term);
        Assert.NotEqual(0, Refusals.Of(nodes[0]).Messages);
        n1.Tell(VoteFor("n3"), inbox.Receiver);
        Assert.True((await n1.Ask<NodeStatus>(GetStatus.Instance, Patience)).Term >= term);
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Nodes_without_the_key_of_the_CA_go_on_while_it_and_their_certificates_change()
    {
        var authority = new CertificateFolder(Certs);
        string FolderOf(int n) => _services.Folder($"n{n}");
        void Each(Action<int> step) => Enumerable.Range(1, 3).ToList().ForEach(step);
        Each(n => RaftCertificates.Issue(Certs, "shop", $"n{n}", FolderOf(n)));
        var nodes = await _services.StartThreeAsync(
            (akka, n) => akka.WithRaft<KeyValueStore>("a", _services.Node(n)).WithRaftTls(FolderOf(n)));
        await Task.WhenAll(nodes.Select(node => WriteAsync(node)));

        authority.RotateAuthority(DateTimeOffset.UtcNow);
        Each(n => authority.CopyBundleTo(new CertificateFolder(FolderOf(n))));
        Each(n => RaftCertificates.Issue(Certs, "shop", $"n{n}", FolderOf(n)));
        authority.RetireAuthorities();
        Each(n => authority.CopyBundleTo(new CertificateFolder(FolderOf(n))));

        await Eventually.TrueAsync(() => nodes.Any(node => Refusals.Of(node).Connections > 0));
        await Task.WhenAll(nodes.Select(node => WriteAsync(node)));
        Assert.Equal(["ca.pem", "node-n1.pem"], Directory.GetFiles(FolderOf(1)).Select(Path.GetFileName).Order());
    }

    [Fact]
    public async Task All_groups_of_an_Akka_cluster_sign_their_logs_and_need_no_other_messages()
    {
        var nodes = await _services.StartThreeAsync((akka, n) => akka
            .WithRaftTls(Certs, tls => (tls.CreateCertificates, tls.SignLog, tls.AcceptOtherMessages) = (true, true, false))
            .WithRemoting("127.0.0.1", 0)
            .WithClustering(new ClusterOptions())
            .WithRaftGroups(groups => groups.AddKind("store", () => new KeyValueStore()).Raft =
                raft => (raft.NodeId, raft.BootstrapExpect) = ($"n{n}", 3)));
        foreach (var node in nodes) Cluster.Get(node).Join(At(nodes[0]));

        var created = await RaftGroups.Get(nodes[1]).CreateAsync("tenant", "store").WaitAsync(Patience);
        await WriteAsync(nodes[1], "tenant");

        foreach (var group in new[] { created, GroupOf(nodes[1]) })
        {
            // The other two nodes may have committed without this one.
            var log = await Eventually.GetAsync(
                () => group.GetLogAsync(new LogIndex(1), 10, Patience), page => page.Entries.Count > 0);
            Assert.NotNull(log.Entries[0].Link);
            Assert.Null((await group.GetStatusAsync(Patience)).TamperAlarm);
        }

        Assert.All(nodes, node => Assert.Equal(0, Refusals.Of(node).Messages));
    }

    [Fact]
    public async Task A_node_that_does_not_sign_like_its_leader_names_the_option()
    {
        // The shortest timeout stays, because it is also the interval at which lost messages of the bootstrap are repeated.
        const string Follower = """
            akka { loglevel = WARNING, loggers = [] }
            raft.election-timeout-max = 12h
            """;
        Inbox warnings = null!;

        await _services.StartThreeAsync((akka, n) =>
        {
            if (n == 3)
                akka.AddHocon(Follower, HoconAddMode.Prepend).StartActors((system, _) =>
                    system.EventStream.Subscribe((warnings = Inbox.Create(system)).Receiver, typeof(Warning)));
            akka.WithRaftTls(Certs, tls => (tls.CreateCertificates, tls.SignLog) = (true, n < 3))
                .WithRaft<KeyValueStore>("a", _services.Node(n));
        });

        await Eventually.GetAsync(
            async () => $"{await warnings.ReceiveAsync(Patience)}",
            text => text.Contains("which signs its log. Set the option SignLog of WithRaftTls.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_actors_of_a_service_can_be_asked_watched_deployed_and_stopped_but_Rafts_cannot_be_stopped()
    {
        var (node, other) = await NodeAndGatewayAsync(acceptsOthers: true);
        var inbox = Inbox.Create(other);
        var echo = await other.ActorSelection($"{At(node)}/user/echo").ResolveOne(Patience);
        var raft = await other.ActorSelection($"{At(node)}/user/raft-a").ResolveOne(Patience);
        var deployed = other.ActorOf(Props.Create<Echo>().WithDeploy(new Deploy(new RemoteScope(At(node)))));

        foreach (var actor in new[] { echo, deployed })
        {
            Assert.Equal(new Order("tea"), await actor.Ask<Order>(new Order("tea"), Patience));
            inbox.Watch(raft);
            inbox.Watch(actor);
            actor.Tell(PoisonPill.Instance);
            Assert.Equal(actor, Assert.IsType<Terminated>(await inbox.ReceiveAsync(Patience)).ActorRef);
        }

        Assert.Equal((0, 0), (Refusals.Of(node).Messages, Refusals.Of(other).Messages));
        raft.Tell(PoisonPill.Instance);
        other.ActorSelection($"{At(node)}/user/*").Tell(PoisonPill.Instance);
        await raft.Ask<NodeStatus>(GetStatus.Instance, Patience);
        Assert.Equal(2, Refusals.Of(node).Messages);
    }

    [Fact]
    public async Task A_service_can_refuse_all_messages_but_Rafts()
    {
        var (node, other) = await NodeAndGatewayAsync(acceptsOthers: false);

        Resolve(other, node, "/user/echo").Tell(new Order("tea"));

        await Resolve(other, node, "/user/raft-a").Ask<NodeStatus>(GetStatus.Instance, Patience);
        Assert.Equal(1, Refusals.Of(node).Messages);
    }

    private static IActorRef Resolve(ActorSystem from, ActorSystem to, string path) =>
        ((ExtendedActorSystem)from).Provider.ResolveActorRef($"{At(to)}{path}");

    private AkkaConfigurationBuilder Tls(AkkaConfigurationBuilder akka, string? folder = null) =>
        akka.WithRaftTls(folder ?? Certs, tls => tls.CreateCertificates = true);

    private async Task<(ActorSystem Node, ActorSystem Gateway)> NodeAndGatewayAsync(bool acceptsOthers)
    {
        var node = await _services.StartAsync(akka => akka
            .WithRaftTls(Certs, tls => (tls.CreateCertificates, tls.AcceptOtherMessages) = (true, acceptsOthers))
            .WithRaft<KeyValueStore>("a", _services.Node(1, members: 1)));
        node.ActorOf(Props.Create<Echo>(), "echo");
        await WriteAsync(node);
        return (node, await _services.StartAsync(akka => Tls(akka).WithRemoting("127.0.0.1", 0)));
    }

    public sealed record Order(string Item);
}
