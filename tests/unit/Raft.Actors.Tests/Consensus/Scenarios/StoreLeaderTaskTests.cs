using Google.Protobuf;
using Raft.Actors.Deciding;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>What a leader lets the store do.</summary>
public sealed class StoreLeaderTaskTests : RaftScenario
{
    private static readonly Proposal Grant = new(1, new Command { GrantLease = 1000 }.ToByteArray());

    [Fact]
    public void The_first_lease_raises_the_version_although_a_member_is_silent()
    {
        EstablishedLeader();

        Client.Proposes(Grant);

        Assert.Equal([EntryKind.NoOp, EntryKind.Upgrade, EntryKind.Command], Log.Select(entry => entry.Kind));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(0)]
    public void A_follower_gets_a_marked_command_only_once_it_has_reported_that_version(int? reported)
    {
        var term = EstablishedLeader();
        Answers(N2, term, round: 1, StoreVersions.Latest);
        if (reported is { } version) Answers(N3, term, round: 1, version);
        Client.Proposes(Grant);
        N2.Accepts(term, match: 3);

        // A snapshot of entry 2 has the old version, so an old release reads it, and never sees that entry.
        N3.Accepts(term, match: 2);
        HeartbeatIntervalPasses();
        HeartbeatIntervalPasses();

        AppendEntries[] sent = [.. N3.TakeAll().OfType<AppendEntries>()];
        Assert.Equal(3, Status().CommitIndex.Value);
        Assert.DoesNotContain(sent.SelectMany(append => append.Entries), entry => entry.Kind == EntryKind.Command);
        Assert.Empty(sent[^1].Entries);
        Answers(N3, term, round: 1, StoreVersions.Coordinates);
        Assert.Equal(EntryKind.Command, Assert.Single(N3.Expects<AppendEntries>().Entries).Kind);
    }

    [Fact]
    public void A_time_to_live_follows_an_entry_that_the_release_with_leases_rejects()
    {
        EstablishedLeader();

        Client.Proposes(new Proposal(1, new Command { ExpiringTxn = new Txn() }.ToByteArray()));

        Assert.Equal([EntryKind.NoOp, EntryKind.SecondUpgrade, EntryKind.Command], Log.Select(entry => entry.Kind));
    }

    [Fact]
    public void Heartbeats_tell_a_successor_of_the_last_release_that_all_members_have_the_latest_version()
    {
        EstablishedLeader();

        HeartbeatIntervalPasses();
        HeartbeatIntervalPasses();

        Assert.Equal(StoreVersions.Latest, N2.TakeAll().OfType<AppendEntries>().Last().MembersVersion);
    }

    [Fact]
    public void Puts_and_deletes_enter_the_log_of_a_new_group_as_they_did_in_earlier_releases()
    {
        var term = EstablishedLeader();
        Answers(N2, term, round: 1, version: 1);
        Answers(N3, term, round: 1, version: 1);
        byte[][] commands =
        [
            new Command { Put = new Put { Key = "a" } }.ToByteArray(),
            new Command { Delete = new Delete { Key = "a" } }.ToByteArray(),
        ];

        Client.Proposes(new Proposal(1, commands[0]));
        Client.Proposes(new Proposal(2, commands[1]));
        N2.Sends(new AppendAccepted(Cluster, N2.Id, new Term(term), new LogIndex(2), 1));

        Assert.Equal(commands, Log.Skip(1).Select(entry => entry.Command.ToArray()));
    }

    [Fact]
    public void A_put_that_its_client_has_marked_follows_the_entry_that_raises_the_version()
    {
        EstablishedLeader();

        Client.Proposes(new Proposal(1, new Command { Put = new Put { Key = "a" }, Version = 1 }.ToByteArray()));

        Assert.Equal([EntryKind.NoOp, EntryKind.Upgrade, EntryKind.Command], Log.Select(entry => entry.Kind));
    }

    [Fact]
    public void A_command_from_the_duties_of_an_earlier_term_is_dropped()
    {
        var term = EstablishedLeader();

        N2.Sends(new AppendLeaderCommand(new Term(term - 1), Grant.Command));
        Assert.Single(Log);
        N2.Sends(new AppendLeaderCommand(new Term(term), Grant.Command));

        Assert.Equal(2, Log.Count);
    }

    [Fact]
    public void A_keep_alive_that_no_majority_has_confirmed_is_refused()
    {
        EstablishedLeader();

        N2.TakeAll();
        N2.Sends(new ClientQuery([new Query(1, new KeyQuery { KeepAlive = 2 }.ToByteArray())], ReadConsistency.Stale));

        Assert.IsType<RequestRefused>(Assert.Single(N2.Expects<ClientReplies>().Replies));
    }

    private protected override IStateMachine Wrap(TextMachine machine) => new KeyValueStore();

    private static void Answers(Peer peer, long term, long round, int version) => peer.Sends(
        new AppendAccepted(Cluster, peer.Id, new Term(term), new LogIndex(1), round)
        {
            Features = new(Features.None, version),
        });
}
