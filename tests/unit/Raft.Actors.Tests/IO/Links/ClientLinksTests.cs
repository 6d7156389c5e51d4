using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.TestKit.Xunit2;
using Google.Protobuf;
using Raft.Actors.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.Serialization.Proto;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Tests.Nodes;
using Xunit;

namespace Raft.Actors.Tests.Links;

/// <summary>Requests and replies in the batches between this process and that of n2.</summary>
public sealed class ClientLinksTests : TestKit
{
    private const int MaxBytes = 16 * 1024;

    private static readonly Address ProcessOfN2 = Address.Parse("akka.tcp://raft@127.0.0.1:4711");
    private static readonly ActorName ClientOfN2 = new("raft.client-1", 7);
    private static readonly ActorName OrdersOfN2 = new("raft-orders", 8);
    private static readonly Propose Request = new([new Proposal(1, new byte[10])]);
    private static readonly ClientReplies Reply = new([new NotLeader(1)]);

    private static readonly Config Remote = ConfigurationFactory.ParseString("""
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote, test.single-expect-default = 60s }
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0, maximum-frame-size = 1MiB }
        """).WithFallback(RaftConfig.Reference);

    private readonly RecordingRef _monitor = new("raft.links");
    private readonly RpcBatcher _toN2;
    private readonly ClientLinks _links;

    public ClientLinksTests()
        : base(Remote, "raft")
    {
        var time = new VirtualTime(RaftConfig.Reference, NoLogger.Instance);
        _toN2 = new RpcBatcher(new RecordingRef("own"), _monitor, MaxBytes, time) { Groups = 16 };
        _toN2.Check(isProbed: true);
        Probe(takesClientMessages: true);
        _links = new ClientLinks((ExtendedActorSystem)Sys, process => process == ProcessOfN2 ? _toN2 : null);
    }

    [Fact]
    public void The_requests_of_several_groups_travel_in_one_message()
    {
        var (client, stock) = (Start("raft.client-1"), new ActorName("raft-stock", 0));
        var query = new ClientQuery([new Query(2, new byte[1])], ReadConsistency.Linearizable);

        _links.Via(Resolve(OrdersOfN2)).Tell(Request, client);
        _links.Via(Resolve(stock)).Tell(query, client);

        Assert.Equal([new(NameOf(client), OrdersOfN2, Request), new(NameOf(client), stock, query)], Sent());
    }

    [Fact]
    public void A_node_sees_the_client_as_the_sender_and_its_reply_takes_the_same_way_back()
    {
        var node = Start("raft-orders");

        _links.Deliver([new(ClientOfN2, NameOf(node), Request)], ProcessOfN2);
        ExpectMsg(Request);
        Assert.Equal(Resolve(ClientOfN2), LastSender);
        LastSender.Tell(Reply, node);

        Assert.Equal([new(NameOf(node), ClientOfN2, Reply)], Sent());
    }

    [Fact]
    public void A_reply_reaches_only_the_incarnation_of_the_client_that_has_asked()
    {
        var client = NameOf(Start("raft.client-1"));
        var toEarlier = new ClientMessage(OrdersOfN2, client with { Uid = client.Uid + 1 }, new ClientReplies([]));

        _links.Deliver([toEarlier, new(OrdersOfN2, client, Reply)], ProcessOfN2);

        ExpectMsg(Reply);
        Assert.Equal(Resolve(OrdersOfN2), LastSender);
    }

    [Fact]
    public void A_batch_reaches_no_actor_of_the_application()
    {
        var own = Start("orders");

        _links.Deliver([new(ClientOfN2, NameOf(own), Request), new(OrdersOfN2, NameOf(own), Reply)], ProcessOfN2);
        own.Tell("next");

        ExpectMsg("next");
    }

    [Fact]
    public void With_TLS_only_a_node_sends_requests_in_a_batch()
    {
        PeerProofs.Of(Sys).Transport = new FixedProofs(_ => null);
        var node = Start("raft-orders");

        _links.Deliver([new(ClientOfN2, NameOf(node), Request)], ProcessOfN2);
        node.Tell("next");

        ExpectMsg("next");
    }

    [Fact]
    public void Requests_go_directly_to_a_process_that_was_rolled_back_to_an_earlier_release()
    {
        var node = Resolve(OrdersOfN2);

        Probe(takesClientMessages: false);

        Assert.Same(OpenLinks.Of(Sys).Direct(node), _links.Via(node));
    }

    [Fact]
    public void Requests_go_directly_from_a_process_with_few_groups()
    {
        var node = Resolve(OrdersOfN2);

        _toN2.Groups = 4;

        Assert.Same(OpenLinks.Of(Sys).Direct(node), _links.Via(node));
    }

    [Fact]
    public void No_batch_is_larger_than_a_frame_and_none_is_left_behind()
    {
        static object[] Of(int bytes) =>
        [
            new Propose([.. Enumerable.Repeat(new Proposal(long.MaxValue, new byte[bytes]), 10)]),
            new Propose([new Proposal(long.MaxValue, new byte[1]) { Metadata = new byte[10 * bytes] }]),
            new ClientQuery([new Query(long.MaxValue, new byte[10 * bytes])], ReadConsistency.Linearizable),
            new ClientReplies([new QueryAnswered(long.MaxValue, LogIndex.Zero, new byte[10 * bytes])]),
            new ClientReplies([new RequestRefused(long.MaxValue, new string('€', 3 * bytes))]),
        ];
        ClientMessage[] messages =
        [
            .. Enumerable.Range(0, 50).SelectMany(i => Of(i * 20)).Select(one => new ClientMessage(ClientOfN2, OrdersOfN2, one)),
        ];

        foreach (var message in messages) _toN2.AddOfClient(message);

        Assert.Equal(messages, Sent());
        Assert.All(_monitor.Received, batch => Assert.InRange(RaftCodec.ToProto(batch).CalculateSize(), 1, MaxBytes));
    }

    [Theory]
    [InlineData("HB", "raft-orders")]
    [InlineData(null, "../system")]
    [InlineData(null, "")]
    public void Another_kind_of_message_or_a_path_in_place_of_a_name_is_refused(string? manifest, string name)
    {
        var batch = (RpcBatchMessage)RaftCodec.ToProto(
            new RpcBatch([]) { ClientMessages = [new(ClientOfN2, new ActorName(name, 0), Request)] });
        if (manifest is not null) batch.ClientMessages[0].Manifest = manifest;

        Assert.Throws<FormatException>(() => RaftCodec.Decode(batch.ToByteArray(), "HB"));
    }

    private static ActorName NameOf(IActorRef actor) => new(actor.Path.Name, actor.Path.Uid);

    private void Probe(bool takesClientMessages) =>
        _toN2.OnProbe(new LinkProbe(new NodeId("n2"), HearsNothing: false) { TakesClientMessages = takesClientMessages });

    private IActorRef Start(string name) => Sys.ActorOf(Props.Create(() => new Forwarder(TestActor)), name);

    private IActorRef Resolve(ActorName actor) =>
        ((ExtendedActorSystem)Sys).Provider.ResolveActorRef($"{ProcessOfN2}/user/{actor.Name}#{actor.Uid}");

    private ClientMessage[] Sent()
    {
        _toN2.Send();
        return [.. _monitor.Received.Cast<RpcBatch>().SelectMany(batch => batch.ClientMessages)];
    }

    private sealed class Forwarder(IActorRef to) : UntypedActor
    {
        protected override void OnReceive(object message) => to.Forward(message);
    }
}
