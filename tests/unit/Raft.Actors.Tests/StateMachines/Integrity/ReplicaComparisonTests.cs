using Raft.Actors.Integrity;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Integrity;

/// <summary>What n1 makes of the reports of others. Whole clusters are in the simulation's DivergenceTests.</summary>
public sealed class ReplicaComparisonTests
{
    private static readonly LogIndex Nine = new(9);
    private static readonly ClusterConfiguration Three = ClusterConfiguration.First([new("n1"), new("n2"), new("n3")], []);

    private readonly TestGuards _n1 = new();

    /// <summary>n1 was restored from a snapshot of an earlier release, and has applied one command since.</summary>
    public ReplicaComparisonTests()
    {
        Hashes.Restore(new LogIndex(8), stored: null);
        Hashes.AddResult(Nine, "ok"u8);
        Hashes.OnApplied(Nine);
    }

    private ReplicaHashes Hashes => _n1.Integrity.Guards.Hashes;

    private ReplicaComparison Comparison => _n1.Integrity.Comparison;

    private Fingerprint Own => Hashes.At(Nine)!;

    [Fact]
    public void Followers_of_an_earlier_release_report_nothing_and_cause_no_alarm()
    {
        for (var i = 0; i < 3 * ReplicaComparison.HeartbeatsPerRound; i++)
        {
            Assert.Empty(Comparison.OnHeartbeat(Three)?.Reports ?? []);
            Comparison.OnAnswer(new NodeId("n2"), report: null);
        }

        Assert.Null(Comparison.Answer(comparison: null, Three));
        Assert.Empty(_n1.Lines);
    }

    [Fact]
    public void A_hash_that_began_later_continues_the_oldest_one_once_all_voters_have_reported()
    {
        var oldest = Own with { Origin = new LogIndex(5), Results = 1234 };

        Judge(("n1", Own), ("n2", oldest));
        Assert.Equal(new LogIndex(8), Own.Origin);

        Judge(("n1", Own), ("n2", oldest), ("n3", oldest));
        Assert.Equal(oldest, Own);
        Assert.Empty(_n1.Lines);
    }

    [Fact]
    public void A_hash_that_began_later_takes_no_side_between_older_ones_that_differ()
    {
        var oldest = Own with { Origin = new LogIndex(5), Results = 1234 };

        Judge(("n1", Own), ("n2", oldest), ("n3", oldest with { Results = 1 }));

        Assert.Equal(new LogIndex(8), Own.Origin);
        Assert.Contains("The results of n2, n3 differ at index 9, and no majority", Comparison.Alarm);
    }

    [Fact]
    public void A_report_from_before_the_node_got_a_new_state_does_not_count_against_it()
    {
        Judge(("n1", Own with { Results = 1 }), ("n2", Own), ("n3", Own));

        Assert.Null(Comparison.Alarm);
    }

    [Fact]
    public void A_difference_is_logged_once_and_ends_when_its_member_is_removed()
    {
        Judge(("n1", Own), ("n2", Own), ("n3", Own with { Results = 1 }));
        Judge(("n1", Own), ("n2", Own), ("n3", Own with { Results = 2 }));
        Assert.StartsWith("ErrorLevel: Replicas have diverged. The results of n3 and of the majority", Assert.Single(_n1.Lines));

        var two = ClusterConfiguration.First([new("n1"), new("n2")], []);
        Comparison.Answer(new Comparison(Nine, [new ReplicaReport(new NodeId("n1"), Own, true)], LogIndex.Zero), two);

        Assert.Null(Comparison.Alarm);
        Assert.Equal("InfoLevel: n1 finds that the replicas agree again.", _n1.Lines[^1]);
    }

    [Fact]
    public void Neither_strangers_nor_repeated_reports_make_a_majority()
    {
        var other = Own with { Results = 1 };

        Judge(("n1", Own), ("n2", other), ("n2", other), ("n9", other));

        Assert.False(Comparison.HasDiverged);
    }

    [Theory]
    [InlineData(7, true)]
    [InlineData(8, false)]
    public void Typed_states_are_compared_only_within_one_build(ulong build, bool isOutvoted)
    {
        Hashes.OnStateHashed(Nine, hash: 1, build: 7);
        var other = Own with { State = 2, Build = build };

        Judge(("n1", Own), ("n2", other), ("n3", other));

        Assert.Equal((isOutvoted, isOutvoted), (Comparison.HasDiverged, Comparison.Alarm is not null));
    }

    [Fact]
    public void Results_are_compared_under_a_leader_that_passes_no_hash_of_a_typed_state_on()
    {
        Hashes.OnStateHashed(Nine, hash: 1, build: 7);
        var other = Own.Plain() with { Results = 1 };

        Judge(("n1", Own.Plain()), ("n2", other), ("n3", other));

        Assert.StartsWith("Replicas have diverged. The results of n1 and of the majority", Comparison.Alarm);
    }

    [Theory]
    [InlineData(1, null, true, false)]
    [InlineData(2, null, false, false)]
    [InlineData(2, 2, false, true)]
    [InlineData(2, 3, true, false)]
    public void A_leaders_state_is_confirmed_when_no_majority_can_have_another(int n2, int? n3, bool isConfirmed, bool isOutvoted)
    {
        Hashes.OnStateHashed(Nine, 1);

        for (var i = 0; i < 3 * ReplicaComparison.HeartbeatsPerRound; i++)
        {
            Comparison.OnHeartbeat(Three);
            Answer("n2", n2);
            if (n3 is { } state) Answer("n3", state);
        }

        Assert.Equal((isConfirmed, isOutvoted), (Comparison.ConfirmedAt == Nine, Comparison.IsStateOutvoted));
    }

    private void Answer(string node, int state) =>
        Comparison.OnAnswer(new NodeId(node), new ReplicaReport(new NodeId(node), Own with { State = (ulong)state }, false));

    private void Judge(params (string Node, Fingerprint Hashes)[] reports) => Comparison.Answer(
        new Comparison(Nine, [.. reports.Select(r => new ReplicaReport(new NodeId(r.Node), r.Hashes, false))], LogIndex.Zero),
        Three);
}
