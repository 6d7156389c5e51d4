using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Google.Protobuf;
using Raft.Actors.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.Serialization.Proto;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Tests.Nodes;
using Xunit;

namespace Raft.Actors.Tests.Links;

/// <summary>The RPCs of two groups, orders and stock, between the processes of n1 and n2.</summary>
public sealed class SharedLinksTests : IDisposable
{
    private const int MaxBytes = 16 * 1024;

    private static readonly Address ProcessOfN2 = Address.Parse("akka.tcp://raft@127.0.0.1:4711");
    private static readonly GroupId Orders = new("orders");
    private static readonly GroupId Stock = new("stock");
    private static readonly RaftMember N2 = new(new NodeId("n2"), "127.0.0.1", 4711);
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(5);

    private readonly VirtualTime _time = new(RaftConfig.Reference, NoLogger.Instance);
    private readonly RecordingRef _ownKeeper = new("raft.links");
    private readonly RecordingRef _keeper = new("raft.links");
    private readonly RecordingRef _ordersOfN2 = new("raft-orders");
    private readonly RecordingRef _stockOfN2 = new("raft-stock");
    private readonly RpcBatcher _toN2;

    private readonly ActorSystem _system = ActorSystem.Create("raft", ConfigurationFactory.ParseString("""
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0, maximum-frame-size = 1MiB }
        """).WithFallback(RaftConfig.Reference));

    public SharedLinksTests() => _toN2 = new RpcBatcher(_ownKeeper, _keeper, MaxBytes, _time) { Groups = 2 };

    public void Dispose() => _system.Dispose();

    [Fact]
    public void Heartbeats_of_two_groups_travel_in_one_message()
    {
        _toN2.Check(isProbed: true);

        new BatchingRef(_ordersOfN2, Orders, _toN2, isUrgent: false).Tell(Heartbeat(1));
        new BatchingRef(_stockOfN2, Stock, _toN2, isUrgent: false).Tell(Heartbeat(2));
        _time.Advance(Moment);

        var sent = Assert.IsType<RpcBatch>(Assert.Single(_keeper.Received));
        Assert.Equal([new GroupMessage(Orders, Heartbeat(1)), new GroupMessage(Stock, Heartbeat(2))], sent.Messages);
        Assert.Empty(_ordersOfN2.Received);
    }

    [Fact]
    public void An_append_waits_for_no_timer_and_does_not_overtake_a_heartbeat()
    {
        GroupMessage[] messages = [new(Orders, Heartbeat(1)), new(Orders, Append(10)), new(Stock, Append(20))];

        foreach (var message in messages) _toN2.Add(message, isUrgent: message != messages[0]);
        Assert.IsType<BatchDue>(Assert.Single(_ownKeeper.Received)).Batcher.Send();

        var sent = Assert.IsType<RpcBatch>(Assert.Single(_keeper.Received));
        Assert.Equal(messages, sent.Messages);
        Assert.True(sent.IsUrgent);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_batch_is_larger_than_a_frame_and_none_is_left_behind(bool areLent)
    {
        RaftRpc RpcOf(int bytes) => areLent ? new EntriesLent(Append(bytes)) : Append(bytes);
        GroupMessage[] messages = [.. Enumerable.Range(1, 100).Select(i => new GroupMessage(Orders, RpcOf(i * 100)))];
        foreach (var message in messages) _toN2.Add(message, isUrgent: true);
        foreach (var due in _ownKeeper.Received.Cast<BatchDue>()) due.Batcher.Send();

        Assert.Equal(messages, _keeper.Received.Cast<RpcBatch>().SelectMany(batch => batch.Messages));
        Assert.All(_keeper.Received, batch => Assert.InRange(RaftCodec.ToProto(batch).CalculateSize(), 1, MaxBytes));
    }

    [Fact]
    public void Batches_within_batches_are_refused_before_they_overflow_the_stack()
    {
        var bytes = ByteString.Empty;
        for (var depth = 0; depth < 5000; depth++)
        {
            var inner = new GroupMessageMessage { Group = "g", Manifest = "HB", Message = bytes };
            bytes = new RpcBatchMessage { Messages = { inner } }.ToByteString();
        }

        var refusal = Assert.Throws<FormatException>(() => RaftCodec.Decode(bytes.Span, "HB"));

        Assert.InRange(new StackTrace(refusal).FrameCount, 1, 50);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void They_go_directly_to_an_earlier_version_which_sends_no_probes_and_from_a_process_with_one_group(
        bool isProbed, bool hasSeveralGroups)
    {
        _toN2.Groups = hasSeveralGroups ? 2 : 1;
        _toN2.Check(isProbed);

        new BatchingRef(_ordersOfN2, Orders, _toN2, isUrgent: false).Tell(Heartbeat(1));
        _time.Advance(Moment);

        Assert.Equal([Heartbeat(1)], _ordersOfN2.Received);
        Assert.Empty(_keeper.Received);
    }

    [Fact]
    public void One_lost_probe_changes_nothing_and_two_do()
    {
        _toN2.Check(isProbed: true);
        _toN2.Check(isProbed: false);
        Assert.True(_toN2.IsOpen);

        _toN2.Check(isProbed: false);
        Assert.False(_toN2.IsOpen);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Each_node_receives_the_heartbeat_of_its_group_and_answers_the_node_that_sent_it(bool knowsSender)
    {
        var links = SharedLinks.Of(_system);
        links.Start(Settings(Orders));
        var (orders, stock) = (new RecordingRef("raft-orders"), new RecordingRef("raft-stock"));
        foreach (var (group, node) in new[] { (Orders, orders), (Stock, stock) })
            links.Add(group, node, new NodeDirectory(knowsSender ? [N2] : []));

        links.Deliver(new RpcBatch([new(Stock, Heartbeat(2)), new(new GroupId("gone"), Heartbeat(3))]), ProcessOfN2);

        Assert.Empty(orders.Received);
        Assert.Equal([Heartbeat(2)], stock.Received);
        Assert.Equal("akka.tcp://raft@127.0.0.1:4711/user/raft-stock", stock.Senders[0].Path.ToSerializationFormat());
    }

    [Theory]
    [InlineData("n2", 1)]
    [InlineData("n3", 0)]
    public void With_TLS_a_batch_delivers_only_the_RPCs_of_the_node_that_sent_it(string proven, int delivered)
    {
        PeerProofs.Of(_system).Transport = new FixedProofs(_ => proven);
        var (links, orders) = (SharedLinks.Of(_system), new RecordingRef("raft-orders"));
        links.Start(Settings(Orders));
        links.Add(Orders, orders, new NodeDirectory([N2]));

        links.Deliver(new RpcBatch([new(Orders, Heartbeat(1))]), ProcessOfN2);

        Assert.Equal(delivered, orders.Received.Count);
    }

    [Fact]
    public async Task A_process_whose_probe_names_no_release_is_asked_for_its_protocol()
    {
        using var old = ActorSystem.Create("raft", _system.Settings.Config);
        var diagnostics = old.ActorOf(Props.Create(() => new OldDiagnostics()), "raft-orders-diagnostics");
        var links = SharedLinks.Of(_system);
        links.Start(Settings(Orders));
        var member = new RaftMember(N2.Id, N2.Host, AddressOf(old).Port!.Value);
        links.Add(Orders, new RecordingRef("raft-orders"), new NodeDirectory([member]));

        old.ActorSelection($"{AddressOf(_system)}/user/raft.links").Tell(new LinkProbe(N2.Id, HearsNothing: false), diagnostics);

        var rpc = Heartbeat(1) with { Journal = new(1, 1) };
        await Eventually.TrueAsync(() => links.Releases.Problem(rpc) is not null);
        Assert.StartsWith("n2 runs release 0.4", links.Releases.Problem(rpc), StringComparison.Ordinal);
    }

    private static Address AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;

    private RaftSettings Settings(GroupId group) => new(ConfigurationFactory.ParseString($$"""
        raft { node-id = n1, group = {{group}}, members = ["n1=127.0.0.1:4710", "{{N2}}"] }
        """).WithFallback(_system.Settings.Config));

    private static AppendEntries Append(int bytes) =>
        Heartbeat(1) with { Entries = [new LogEntry(new LogIndex(1), new Term(1), EntryKind.Command, new byte[bytes])] };

    private static AppendEntries Heartbeat(long round) =>
        new(new ClusterId("c"), N2.Id, new Term(1), LogIndex.Zero, Term.Zero, [], LogIndex.Zero, round);

    private sealed class OldDiagnostics : ReceiveActor
    {
        public OldDiagnostics() => Receive<GetDiagnostics>(
            _ => Sender.Tell(new NodeDiagnostics(N2.Id, [], [new NamedText("protocol", "46a4d977")], [], Disk: null)));
    }
}
