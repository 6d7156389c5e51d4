using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>When a leader gives idempotency keys their lifetime.</summary>
public sealed class KeyUpgradeTests : RaftScenario
{
    private static readonly KeyedCommand Key = new(new IdempotencyKey("k"));

    private int Lifetimes => Log.Count(entry => entry.Kind == EntryKind.KeyLifetime);

    [Fact]
    public void Keys_get_no_lifetime_while_a_member_lacks_the_feature_and_get_it_once_all_have_it()
    {
        var term = EstablishedLeader();
        Answers(N2, term, match: 1, Features.KeyLifetime);
        Client.Proposes("a", Key);
        Answers(N3, term, match: 3, Features.None);
        Client.Expects<CommandApplied>();
        HeartbeatIntervalPasses();
        Assert.Equal([EntryKind.NoOp, EntryKind.OpenSaltedSession, EntryKind.Command], Log.Select(entry => entry.Kind));

        Answers(N3, term, match: 3, Features.KeyLifetime);
        HeartbeatIntervalPasses();
        HeartbeatIntervalPasses();

        Assert.Equal(1, Lifetimes);
    }

    [Fact]
    public void A_group_without_keys_stays_as_it_is_and_its_heartbeats_say_what_the_members_can()
    {
        var term = EstablishedLeader();
        foreach (var peer in new[] { N2, N3 }) Answers(peer, term, match: 1, Features.KeyLifetime);

        HeartbeatIntervalPasses();
        HeartbeatIntervalPasses();

        Assert.Equal(0, Lifetimes);
        Assert.True(N2.TakeAll().OfType<AppendEntries>().Last().MembersKeepKeys);
    }

    [Fact]
    public void The_word_of_the_last_leader_stands_for_a_member_that_is_down()
    {
        Node();
        N2.Sends(new AppendEntries(Cluster, N2.Id, new Term(1), default, default, [], default, 0) { MembersKeepKeys = true });
        WinElection();

        Client.Proposes("a", Key);

        Assert.Equal(1, Lifetimes);
    }

    [Theory]
    [InlineData("24h", 1)]
    [InlineData("1h", 2)]
    public void A_later_leader_appends_only_another_lifetime(string lifetime, int entries)
    {
        var first = Entry(1, 1) with
        {
            Kind = EntryKind.KeyLifetime,
            Command = SessionLimits.EncodeKeyLifetime(TimeSpan.FromDays(1)),
        };
        EstablishedLeader([first], term: 1, settings: $"raft.idempotency-key-lifetime = {lifetime}");

        Client.Proposes("a", Key);

        Assert.Equal((entries, entries + 2), (Lifetimes, Log.Count));
    }

    private static void Answers(Peer peer, long term, long match, Features features) =>
        peer.Sends(new AppendAccepted(Cluster, peer.Id, new Term(term), new LogIndex(match), 0) { Features = new(features, 0) });
}
