using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Event;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Doctor;
using Raft.Actors.Groups;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Signing;
using Raft.Actors.Remote.Tcp;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.Watching;
using Raft.Host.Commands.Testing;
using Raft.Host.Hosting;
using Raft.Programs.Addresses;
using Raft.Programs.Hosting;
using Raft.Programs.Security;
using Xunit;

namespace Raft.Host.Tests.Security;

/// <summary>Three nodes with TLS and a signed log, and hostile processes that have certificates of their CA.</summary>
public sealed class TlsClusterTests : IAsyncLifetime, IDisposable
{
    private const string Patient = """
        akka.loglevel = OFF
        akka.remote.dot-netty.tcp { connection-timeout = 60s, tls { handshake-timeout = 60s, recheck-interval = 500ms } }
        raft { client.request-timeout = 60s, transfer-at-shutdown = off }
        """;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly Term Forged = new(1000);

    private readonly TempFolder _data = new();
    private readonly List<ActorSystem> _hostile = [];
    private LocalCluster _cluster = null!;
    private NodeHost _leader = null!;

    private string Certs => _data.File("certs");

    private NodeHost Follower => _cluster.Nodes.First(node => node != _leader);

    public async Task InitializeAsync()
    {
        new CertificateFolder(Certs).Init(DateTimeOffset.UtcNow);
        IssueAll();
        var security = new PeerSecurity { Folder = Certs, SignsLog = true };
        _cluster = await LocalCluster.StartAsync([.. Enumerable.Range(1, 3).Select(i =>
            BenchNode.Options(_data.File("nodes"), i) with { Security = security, Overrides = Patient })]);
        using var patience = new CancellationTokenSource(Patience);
        _leader = await _cluster.WaitForLeaderAsync(patience.Token);
    }

    public Task DisposeAsync() =>
        Task.WhenAll(_hostile.Select(system => system.Terminate()).Concat(_cluster.Nodes.Select(node => node.KillAsync())));

    public void Dispose() => _data.Dispose();

    /// <summary>Hazard R6.</summary>
    [Fact]
    public async Task Only_the_certificate_of_a_member_speaks_as_that_member()
    {
        var cluster = (await _leader.Group.GetStatusAsync(Patience)).ClusterId;
        var append = new AppendEntries(cluster, Follower.Self.Id, Forged, LogIndex.Zero, Term.Zero, [], LogIndex.Zero, 0)
        {
            Journal = new JournalStamp(Number: 0, Position: 1),
        };
        async Task<Term> TermAfterAttackAsync(NodeId? certificate)
        {
            var provider = StartHostile(certificate);
            var victim = provider.ResolveActorRef(PathOf(_leader));
            victim.Tell(append, provider.Guardian);
            victim.Tell(append, provider.ResolveActorRef(PathOf(Follower)));
            victim.Tell(append, ActorRefs.NoSender);
            return (await victim.Ask<NodeStatus>(GetStatus.Instance, Patience)).Term;
        }

        Assert.True(await TermAfterAttackAsync(new NodeId("n9")) < Forged);
        Assert.True(await TermAfterAttackAsync(certificate: null) < Forged);
        Assert.True(await TermAfterAttackAsync(Follower.Self.Id) >= Forged);
    }

    [Fact]
    public async Task A_follower_refuses_a_request_that_it_could_only_forward_in_the_name_of_another_process()
    {
        foreach (var node in _cluster.Nodes) await new KeyValueClient(node.Client).GetAsync("any", ReadConsistency.Follower);
        var (hostile, request) = (StartHostile(node: null), new TransferLeadership(new NodeId("n9")));

        // The leader can change on a busy machine, so all are asked. A leader would answer that n9 is not a member.
        var answers = await Task.WhenAll(
            _cluster.Nodes.Select(node => hostile.ResolveActorRef(PathOf(node)).Ask<TransferRefused>(request, Patience)));

        Assert.Contains(answers, answer => answer is (TransferRefusal.NoLeader, _));
    }

    /// <summary>Hazard 32.</summary>
    [Fact]
    public async Task System_messages_and_exceptions_are_dropped_and_counted()
    {
        var victim = (IInternalActorRef)StartHostile(new NodeId("n9")).ResolveActorRef(PathOf(_leader));
        await victim.Ask<NodeStatus>(GetStatus.Instance, Patience);
        Assert.Equal(0, Refusals.Of(_leader.System).Messages);

        victim.SendSystemMessage(new Suspend());
        victim.Tell(new Status.Failure(new InvalidOperationException()));
        victim.Tell(PoisonPill.Instance);

        await victim.Ask<NodeStatus>(GetStatus.Instance, Patience);
        Assert.True(Refusals.Of(_leader.System).Messages >= 3);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public Task No_write_fails_while_all_certificates_and_the_CA_change() => ChangeCertificatesAsync(rounds: 10);

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public Task No_write_fails_while_all_certificates_change_a_hundred_times_and_the_CA_once() =>
        ChangeCertificatesAsync(rounds: 100);

    private async Task ChangeCertificatesAsync(int rounds)
    {
        var (folder, store) = (new CertificateFolder(Certs), new KeyValueClient(Follower.Client));
        for (var round = 0; round < rounds; round++)
        {
            var writes = Task.WhenAll(
                Enumerable.Range(0, 32).Select(i => store.PutAsync($"key-{i}", new byte[100], WriteCondition.None)));
            if (round == rounds * 2 / 5) folder.RotateAuthority(DateTimeOffset.UtcNow);
            if (round == rounds * 3 / 5) folder.RetireAuthorities();
            IssueAll();
            var (from, to) = (_cluster.Nodes[round % 3], _cluster.Nodes[(round + 1) % 3]);
            if (round % (rounds / 5) == 0)
                OpenLinks.Of(from.System).Find(to.Self.Host, to.Self.Port)?.Disassociate("test", NoLogger.Instance);

            using var wire = await Dialer.Of(from.System).DialAsync(ActorPath.Parse(PathOf(to)).Address);

            using var newest = X509Certificate2.CreateFromPem(await File.ReadAllTextAsync(folder.FileOf(wire.Name!)));
            Assert.Equal(newest.RawData, wire.Certificate);
            await writes;
        }

        Assert.All(_cluster.Nodes, node => Assert.Equal(0, Refusals.Of(node.System).Messages));
        foreach (var node in _cluster.Nodes) Assert.Null((await node.Group.GetStatusAsync(Patience)).TamperAlarm);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_member_that_signs_two_logs_is_named_and_so_is_one_that_signs_in_its_name()
    {
        var status = await Follower.Group.GetStatusAsync(Patience);
        var (liar, slanderer) = (_leader.Self.Id, _cluster.Nodes.Last(node => node != _leader).Self.Id);
        await Task.WhenAll(_cluster.Nodes.Where(node => node != Follower).Select(node => node.KillAsync()));
        var last = (await Follower.Group.GetLogAsync(new LogIndex(1), 1000, Patience)).Entries is [.., var e] ? e.Point : default;
        AppendEntries Append(NodeId key, byte command)
        {
            LogEntry entry = new(last.Index.Next(), Forged, EntryKind.Command, new[] { command }) { Time = last.Time };
            var entries = ChainLink.Chain([entry], last.Hash);
            var keys = new CertificateKeys(new CredentialSource(new(Certs), new("raft", PeerKind.Node, key.Value), true));
            return new AppendEntries(status.ClusterId, liar, Forged, last.Index, last.Term, entries, LogIndex.Zero, 0)
            {
                Journal = new JournalStamp(Number: 0, Position: 1),
                Head = keys.Sign(new Head(Claim.Appended, status.ClusterId, status.GroupId, liar, Forged, entries[0].Point)),
            };
        }

        async Task<string?> AlarmAfterAsync(NodeId sender, object message)
        {
            var provider = StartHostile(sender);
            var victim = provider.ResolveActorRef(PathOf(Follower));
            victim.Tell(message, provider.Guardian);
            return (await victim.Ask<NodeStatus>(GetStatus.Instance, Patience)).TamperAlarm;
        }

        Assert.Null(await AlarmAfterAsync(liar, Append(liar, 1)));
        Assert.Null(await AlarmAfterAsync(slanderer, new HeadsSeen(liar, [Append(slanderer, 2).Head!])));
        Assert.Equal(
            $"{slanderer} sent a forged signature for entry {last.Index.Next()}.",
            await AlarmAfterAsync(slanderer, new HeadsSeen(slanderer, [Append(slanderer, 2).Head!])));
        var proof = $"{liar} signed two logs in term 1000";
        Assert.Contains(proof, await AlarmAfterAsync(liar, Append(liar, 2)), StringComparison.Ordinal);
        var findings = Diagnosis.Of(await Diagnosis.GatherAsync(Follower.Group, CancellationToken.None));
        Assert.Contains(proof, $"{findings[0]}", StringComparison.Ordinal);
    }

    private static string PathOf(NodeHost node) => $"akka.tcp://raft@{node.Self.Address}/user/raft-default";

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_watch_at_a_gateway_gets_each_change_once_although_they_exceed_a_frame_and_the_leader_dies()
    {
        StartHostile(node: null);
        var gateway = new RaftGateway(_hostile[^1], new NodeDirectory(_cluster.Nodes.Select(node => node.Self)));
        var store = new KeyValueClient(Follower.Client);
        for (var i = 0; i < 5; i++) await store.PutAsync($"k{i}", new byte[250_000], WriteCondition.None);
        using var patience = new CancellationTokenSource(Patience);
        var changes = await gateway.GetChangesAsync(Patience);

        await _leader.KillAsync();
        await store.PutAsync("k5", new byte[1], WriteCondition.None);

        var watch = changes.WatchPrefix("k", new ChangePosition(LogIndex.Zero));
        var seen = new List<string>();
        await foreach (var change in watch.WithCancellation(patience.Token))
        {
            seen.Add($"{change.Topic} {change.Value?.Length}");
            if (change.Topic == "k5") break;
        }

        Assert.Equal(["k0 250000", "k1 250000", "k2 250000", "k3 250000", "k4 250000", "k5 1"], seen);
    }

    private void IssueAll()
    {
        for (var i = 1; i <= 3; i++)
            new CertificateFolder(Certs).Issue(new PeerName("raft", PeerKind.Node, $"n{i}"), DateTimeOffset.UtcNow);
    }

    /// <param name="node">The name in its certificate; null for that of a gateway.</param>
    private IActorRefProvider StartHostile(NodeId? node)
    {
        var address = new OwnAddress(new HostPort("127.0.0.1", 0));
        var config = Hocon.Parse("the test", $"{Patient}\nakka.actor.provider = remote\n{Hocon.Remote(address)}")
            .WithFallback(Hocon.Load("common.conf")).WithFallback(RaftConfig.Reference);
        _hostile.Add(ProcessTransport.StartSystem("raft", address, config, PeerSecurity.Automatic(Certs), api: new(), node));
        return ((ExtendedActorSystem)_hostile[^1]).Provider;
    }
}
