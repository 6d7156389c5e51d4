using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;
using Google.Protobuf;
using Raft.Actors.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Links;

/// <summary>An ActorSystem whose connections record their frames, and a second one with an actor that listens.</summary>
public sealed class DirectRefTests : IAsyncLifetime
{
    private const string Recording = "\"raft-links\", \"recording\"";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly AppendOutdated Rpc = new(new ClusterId("c"), new NodeId("n1"), new Term(7));

    private readonly Channel<(object Message, IActorRef Sender)> _heard = Channel.CreateUnbounded<(object, IActorRef)>();
    private ExtendedActorSystem _one = null!;
    private ExtendedActorSystem _two = null!;
    private IActorRef _ear = null!;
    private IActorRef _sender = null!;

    private Wiretap Tap => Wiretap.Of(_one);

    private Link Link => OpenLinks.Of(_one).Find("127.0.0.1", _two.Provider.DefaultAddress.Port!.Value)!;

    private IActorRef Direct => OpenLinks.Of(_one).Direct(_ear);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_one.Terminate(), _two.Terminate());

    [Fact]
    public async Task The_senders_own_thread_writes_the_frame_that_Akka_would_write()
    {
        await ConnectAsync(Recording);
        var ofAkka = Tap.Last.Frame;
        Link.Check();

        Direct.Tell(Rpc, _sender);

        Assert.Equal((ofAkka, Environment.CurrentManagedThreadId), Tap.Last);
        var (message, sender) = await HearAsync();
        Assert.Equal((Rpc, _sender.Path.Uid, _one.Provider.DefaultAddress), (message, sender.Path.Uid, sender.Path.Address));
    }

    [Fact]
    public async Task A_connection_is_direct_only_while_Akka_uses_it()
    {
        await ConnectAsync(Recording);
        var atFirst = Link.IsDirect;
        Link.Check();
        var inUse = Link.IsDirect;
        Link.Check();

        Assert.Equal((false, true, false), (atFirst, inUse, Link.IsDirect));
    }

    [Fact]
    public async Task Later_messages_do_not_overtake_one_that_a_full_connection_has_refused()
    {
        await ConnectAsync(Recording);
        Link.Check();

        Tap.RefusesNext = true;
        Direct.Tell(Rpc, _sender);
        Direct.Tell(Rpc with { Term = new Term(8) }, _sender);

        Assert.Equal([Rpc, Rpc with { Term = new Term(8) }], [(await HearAsync()).Message, (await HearAsync()).Message]);
        Link.Check();
        Assert.False(Link.IsDirect);
    }

    [Fact]
    public async Task An_answer_counts_until_the_connection_takes_it()
    {
        await ConnectAsync(Recording);
        Link.Check();
        var answers = ((IRemoteClient)Direct).Answers!;
        Assert.True(answers.TryAdd(10_000));

        Tap.RefusesNext = true;
        Assert.False(Link.WriteDirectly(ByteString.CopyFrom([0x0a, .. new byte[10_000]])));
        Link.Check();
        Assert.False(answers.IsEmpty);

        _ear.Tell(new ClientReplies([new QueryAnswered(1, new LogIndex(1), new byte[10_000])]), _sender);
        await HearAsync();
        await Eventually.TrueAsync(() => answers.IsEmpty);
    }

    [Fact]
    public async Task An_answer_that_was_dropped_counts_no_longer_than_until_the_next_check_or_the_end_of_the_connection()
    {
        await ConnectAsync(Recording);
        var link = Link;
        Assert.True(link.Answers.TryAdd(10_000));
        link.Check();
        Assert.True(link.Answers.IsEmpty);

        Assert.True(link.Answers.TryAdd(10_000));
        OpenLinks.Of(_one).Closed(link);
        Assert.True(link.Answers.IsEmpty);
    }

    [Fact]
    public async Task A_frame_that_is_too_large_is_left_to_Akka_which_drops_it_and_keeps_the_connection()
    {
        await ConnectAsync(Recording);
        var link = Link;
        link.Check();

        Direct.Tell(new ClientReplies([new CommandApplied(1, new LogIndex(1), new Term(1), new byte[2 << 20])]), _sender);
        _ear.Tell(Rpc, _sender);

        Assert.Equal(Rpc, (await HearAsync()).Message);
        Assert.Same(link, Link);
    }

    [Fact]
    public async Task No_frame_bypasses_an_adapter_between_Akka_and_the_link()
    {
        await ConnectAsync("\"recording\", \"raft-links\"");

        Assert.Same(_ear, Direct);
    }

    private async Task ConnectAsync(string adapters)
    {
        (_one, _two) = (Make(adapters), Make(adapters));
        var ear = _two.ActorOf(Props.Create(() => new Ear(_heard.Writer)), "ear");
        _ear = _one.Provider.ResolveActorRef(ear.Path.ToSerializationFormatWithAddress(_two.Provider.DefaultAddress));
        _sender = _one.ActorOf(Props.Empty, "sender");
        _ear.Tell(Rpc, _sender);
        await HearAsync();
    }

    private Task<(object Message, IActorRef Sender)> HearAsync() => _heard.Reader.ReadAsync().AsTask().WaitAsync(Patience);

    private static ExtendedActorSystem Make(string adapters) => (ExtendedActorSystem)ActorSystem.Create(
        "raft",
        ConfigurationFactory.ParseString($$"""
            akka { loggers = [], stdout-loglevel = OFF, actor.provider = remote }
            akka.remote {
              adapters.recording = "{{typeof(RecordingProvider).FullName}},Raft.Actors.Tests"
              dot-netty.tcp { hostname = "127.0.0.1", port = 0, maximum-frame-size = 1MiB, applied-adapters = [{{adapters}}] }
            }
            """).WithFallback(RaftConfig.Reference));

    private sealed class Ear : ReceiveActor
    {
        public Ear(ChannelWriter<(object, IActorRef)> heard) => ReceiveAny(message => heard.TryWrite((message, Sender)));
    }

    private sealed class Wiretap : IExtension
    {
        /// <summary>The newest frame with a message, and the thread that wrote it.</summary>
        public (ByteString Frame, int Thread) Last { get; set; }

        public bool RefusesNext { get; set; }

        public static Wiretap Of(ActorSystem system) => system.GetOrAdd(_ => new Wiretap());
    }

    private sealed class RecordingProvider : ITransportAdapterProvider
    {
        public Transport Create(Transport wrappedTransport, ExtendedActorSystem system) => new Recorded(wrappedTransport);
    }

    private sealed class Recorded(Transport real) : DelegatingTransport(real)
    {
        public override async Task<AssociationHandle> Associate(Address remoteAddress) =>
            new Handle(await Real.Associate(remoteAddress), Wiretap.Of(System));
    }

    private sealed class Handle : AssociationHandle
    {
        private readonly AssociationHandle _real;
        private readonly Wiretap _tap;

        public Handle(AssociationHandle real, Wiretap tap)
            : base(real.LocalAddress, real.RemoteAddress) =>
            (_real, _tap, ReadHandlerSource) = (real, tap, real.ReadHandlerSource);

        public override bool Write(ByteString payload)
        {
            if (payload[0] != 0x0a) return _real.Write(payload);
            var isRefused = _tap.RefusesNext;
            (_tap.Last, _tap.RefusesNext) = ((payload, Environment.CurrentManagedThreadId), false);
            return !isRefused && _real.Write(payload);
        }

#pragma warning disable CS0618, CS0672 // The overload with a reason calls this one.
        public override void Disassociate() => _real.Disassociate();
#pragma warning restore CS0618, CS0672
    }
}
