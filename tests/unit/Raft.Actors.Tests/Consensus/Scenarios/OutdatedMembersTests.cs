using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>n1 is blank, and its settings name n1, n2 and n3. The members are n1, n2 and n5 by now.</summary>
public sealed class OutdatedMembersTests : RaftScenario
{
    private const string Own = "127.0.0.1:1";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    public OutdatedMembersTests()
    {
        Unlisted.UnionWith([N4.Id, N5.Id]);
        Start(members: 3, settings: "", random: null, loss: null);
    }

    [Fact]
    public void A_learned_address_says_whom_to_ask_and_only_that_members_own_answer_counts()
    {
        N2.Sends(Report(N2, Own));
        Advance(Interval);

        N5.Expects<BootstrapPresence>();
        Assert.EndsWith("it waits until a majority of the other members say so", WhyAbsent(), StringComparison.Ordinal);
        N5.Sends(Report(N5, Own));
        Assert.True(Status().AwaitsReadmission);
    }

    [Fact]
    public void A_cluster_that_has_a_member_of_this_name_elsewhere_teaches_no_address()
    {
        N2.Sends(Report(N2, "elsewhere:1"));
        Advance(Interval);

        Assert.Empty(N5.TakeAll());
        Assert.Contains(
            "it has no address of n5: put the present members into raft.members (RAFT_MEMBERS",
            WhyAbsent(),
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_addresses_in_the_log_suffice_if_a_member_tells_no_others()
    {
        var members = new ClusterConfiguration([new(N1, 1, Own), new(N2.Id, 2, ""), new(N5.Id, 5, "n5:1")], [], []);
        N2.Sends(Report(N2, Own) with { Members = members, Addresses = [] });
        Advance(Interval);

        N5.Expects<BootstrapPresence>();
    }

    [Fact]
    public void A_leader_that_no_setting_names_is_asked_once_in_an_interval()
    {
        N5.Sends(Heartbeat());
        N5.Sends(Heartbeat());
        Advance(Interval);
        Advance(Interval);

        Assert.Single(N5.TakeAll().OfType<BootstrapPresence>());
        Assert.Contains("it has no address of the leader n5", WhyAbsent(), StringComparison.Ordinal);
    }

    [Fact]
    public void Such_a_leader_keeps_no_node_from_its_bootstrap_if_its_member_is_elsewhere()
    {
        N5.Sends(Heartbeat());
        N5.Sends(Report(N5, "elsewhere:1"));
        N2.Sends(new BootstrapPresence(new Incarnation(N2.Id, 2), Expect: 3));
        N3.Sends(new BootstrapPresence(new Incarnation(N3.Id, 3), Expect: 3));
        Advance(Interval);

        Assert.NotEmpty(N2.TakeAll().OfType<ProposeBootstrap>());
    }

    private string WhyAbsent() => Down().Reason;

    private AppendEntries Heartbeat() =>
        new(Cluster, N5.Id, new Term(1), LogIndex.Zero, Term.Zero, [], LogIndex.Zero, round: 1) { HasChangedMembers = true };

    private ClusterExists Report(Peer from, string addressOfN1) => new(Cluster, from.Id, [N1, N2.Id, N5.Id])
    {
        Members = new ClusterConfiguration([new(N1, 1, ""), new(N2.Id, 2, ""), new(N5.Id, 5, "")], [], []),
        Addresses = [new(N1, addressOfN1), new(N2.Id, "n2:1"), new(N5.Id, "n5:1")],
    };
}
