using Raft.Actors.Protocol;
using Raft.Actors.Reads;
using Raft.Simulation.Checks.Leadership;
using Xunit;

namespace Raft.Simulation.Tests.Checks.Leadership;

public sealed class LeasedLeadershipIsExclusiveTests
{
    private readonly LeasedLeadershipIsExclusive _check = new();
    private readonly CheckedRun _run;
    private bool _isValid = true;

    public LeasedLeadershipIsExclusiveTests()
    {
        _run = new CheckedRun(_check);
        _run.Lead(1, term: 2);
        Lease(1, term: 2);
    }

    [Fact]
    public void Another_node_may_lead_when_the_lease_has_ended()
    {
        _isValid = false;
        _run.Lead(2, term: 3);
        Lease(2, term: 3);

        Assert.Equal(2, _run.Examined);
    }

    [Fact]
    public void A_newer_leader_contradicts_it() => _run.Contradicts(
        "n1 leased the leadership of term 2", "n2 leads in term 3 meanwhile", () => _run.Lead(2, term: 3));

    [Fact]
    public void A_vote_of_the_former_leader_contradicts_it() => _run.Contradicts(
        "n1 leased its leadership", "it votes for n2 in term 3 meanwhile", () => _run.Vote(1, term: 3, candidate: 2));

    /// <summary>It has no majority any more, and so it gets no lease.</summary>
    [Fact]
    public void A_late_leader_of_an_older_term_does_not() => _run.Lead(2, term: 1);

    [Fact]
    public void Two_leases_contradict_it()
    {
        _run.Lead(2, term: 1);

        _run.Contradicts(
            "n1 leased the leadership of term 2", "n2 leases that of term 1 meanwhile", () => Lease(2, term: 1));
    }

    private void Lease(int node, long term) =>
        _check.OnLeadershipLeased(_run[node], new LeadershipLease(new Term(term), TimeSpan.Zero), () => _isValid);
}
