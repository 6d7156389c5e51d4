using Raft.Actors.Remote.Security;
using Raft.Actors.Remote.Tcp;
using Xunit;
using static Raft.Programs.Tests.Remoting.Frames;

namespace Raft.Programs.Tests.Remoting;

/// <summary>What reaches Akka.Remote with the settings of <c>common.conf</c>.</summary>
public sealed class FrameFilterTests
{
    private static readonly byte[] Append = Message(RaftSerializer, "AE");

    private readonly FrameFilter _ofNode = new(Accepted(PeerKind.Node), Origin);
    private readonly FrameFilter _ofService = new(Accepted(PeerKind.Node), Origin, acceptsOthers: true);

    [Theory]
    [InlineData(RaftSerializer, "AE", "node")]
    [InlineData(RaftSerializer, "CR", "node")]
    [InlineData(RaftSerializer, "MC", "node gateway")]
    [InlineData(RaftSerializer, "CP", "node gateway client")]
    [InlineData(5, "Akka.Cluster.GossipEnvelope, Akka.Cluster", "node gateway lighthouse")]
    [InlineData(5, "Akka.Cluster.Routing.ClusterRouterPool, Akka.Cluster", "")]
    [InlineData(9, "E", "")]
    [InlineData(1, "", "")]
    [InlineData(16, "STF", "")]
    [InlineData(22, "", "")]
    public void A_message_passes_only_from_the_kinds_of_process_that_need_it(int serializer, string manifest, string kinds)
    {
        string Passing(byte[] message) => string.Join(' ', Enum.GetValues<PeerKind>()
            .Where(kind => new FrameFilter(Accepted(kind), Origin).Objection(Frame(message)) is null).Select(PeerName.TextOf));

        Assert.Equal(kinds, Passing(Message(serializer, manifest)));
        Assert.Equal(kinds, Passing(Selection(Message(serializer, manifest))));
    }

    [Theory]
    [InlineData("/user/orders", true)]
    [InlineData("/user/rafting/raft-a", true)]
    [InlineData("/user/raft-a/../orders", true)]
    [InlineData("/system/sharding/orders", true)]
    [InlineData("/temp/a", true)]
    [InlineData("/remote", true)]
    [InlineData("/", false)]
    [InlineData("/user", false)]
    [InlineData("/user#1/raft-a", false)]
    [InlineData("/user/./raft-a", false)]
    [InlineData("/user/raft-a/node", false)]
    [InlineData("/user/raft.client-1", false)]
    [InlineData("/user/orders/../raft.links", false)]
    [InlineData("/system/akka.persistence.journal.sql", false)]
    public void A_message_of_the_service_reaches_all_actors_but_those_that_Raft_needs(string path, bool passes)
    {
        var json = Message(1, "");

        Assert.Equal(passes, _ofService.Objection(Forwarded(path, json)) is null);
        Assert.Equal(passes, _ofService.Objection(Forwarded("/", Selection(path, json))) is null);
        Assert.NotNull(_ofNode.Objection(Forwarded(path, json)));
    }

    [Theory]
    [InlineData("/user/order*", true)]
    [InlineData("/user/orders/*", true)]
    [InlineData("/user/*", false)]
    [InlineData("/user/r?ft-a", false)]
    [InlineData("/*/raft-a", false)]
    [InlineData("/user/orders/**/../raft-a", false)]
    public void A_wildcard_passes_only_if_it_can_match_none_of_them(string pattern, bool passes) =>
        Assert.Equal(passes, _ofService.Objection(Forwarded("/", Selection(pattern, Message(1, "")))) is null);

    [Fact]
    public void A_message_of_Raft_does_not_pass_as_one_of_the_service()
    {
        Assert.NotNull(_ofService.Objection(Forwarded("/user/orders", Append)));
        Assert.NotNull(_ofService.Objection(Forwarded("/", Selection("/user/orders", Selection("../raft-a", Append)))));
    }

    [Fact]
    public void A_selection_neither_names_a_type_nor_contains_another()
    {
        Assert.NotNull(_ofNode.Objection(Frame(Selection(Append, "Some.Type, Some.Assembly"))));
        Assert.NotNull(_ofNode.Objection(Frame(Selection(Selection(Append)))));
    }

    [Fact]
    public void No_message_is_delivered_as_a_system_message() =>
        Assert.Equal("a system message", _ofNode.Objection(Frame(Append, sequence: 0)));

    [Theory]
    [InlineData("akka.tcp://raft@10.0.0.3:4053/user/a")]
    [InlineData("akka.tcp://raft@10.0.0.2:40531/user/a")]
    [InlineData("akka://raft/user/a")]
    public void Each_sender_has_the_address_of_the_peer(string sender) =>
        Assert.Equal("a message on behalf of another process", _ofNode.Objection(Frame(Append, sender)));

    [Fact]
    public void A_peer_cannot_fill_the_memory_with_paths() =>
        Assert.Equal("a very long path", _ofNode.Objection(Frame(Append, OwnSender + new string('a', 4096))));

    [Fact]
    public void A_client_cannot_make_a_process_restart_its_ActorSystem()
    {
        Assert.NotNull(new FrameFilter(Accepted(PeerKind.Client), Origin).Objection(Quarantine()));
        Assert.Null(_ofNode.Objection(Quarantine()));
    }

    [Fact]
    public void A_second_field_cannot_replace_the_one_that_was_checked() =>
        Assert.Throws<FormatException>(() => _ofNode.Objection(Frame([.. Append, .. Message(22, "")])));

    [Theory]
    [InlineData("10.0.0.3:4053/user", 4053, "raft")]
    [InlineData("10.0.0.2", 4053, "raft@10.0.0.3:4053/user/")]
    [InlineData("10.0.0.2", 70000, "raft")]
    public void A_handshake_cannot_hide_another_address_in_its_own(string host, int port, string system) =>
        Assert.Throws<FormatException>(() => FrameFilter.OriginOf(Handshake(host, port, system), Origin));
}
