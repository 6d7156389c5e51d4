using Raft.Simulation.Checks.Leadership;
using Xunit;

namespace Raft.Simulation.Tests.Checks.Leadership;

public sealed class LeaderWorkResumesTests
{
    private readonly LeaderWorkResumes _check = new();
    private readonly CheckedRun _run;

    public LeaderWorkResumesTests()
    {
        _run = new CheckedRun(_check);
        _run.Lead(1, term: 2);
        _run.Send(1, 2, Rpcs.TimeoutNow(1, term: 2));
    }

    [Fact]
    public void A_leader_that_stays_in_the_term_of_its_failed_transfer_contradicts_it() => _run.Contradicts(
        "n1 failed to transfer its leadership of term 2",
        "it still leads that term, and has refused work the leadership 41 times",
        Refuse);

    [Fact]
    public void Refusals_in_a_later_term_have_other_reasons()
    {
        _run.Lead(1, term: 3);
        Refuse();

        Assert.Equal(50, _run.Examined);
    }

    private void Refuse()
    {
        for (var i = 0; i < 50; i++) _check.OnLeadershipRefused(_run.Cluster, _run[1]);
    }
}
