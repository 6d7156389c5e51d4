using Akka.TestKit;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A transfer of the leadership while the leader's process runs a job.</summary>
public sealed class HandoverTests : RaftScenario
{
    private readonly TestProbe _operator;
    private readonly long _term;
    private int _stops;
    private int _timeouts;

    public HandoverTests()
    {
        _operator = CreateTestProbe("operator");
        _term = EstablishedLeader();
    }

    [Fact]
    public void The_successor_campaigns_only_after_the_job_has_ended()
    {
        var job = Begin();

        Transfer();
        Beat(times: 20);
        Assert.Equal((1, 0), (_stops, _timeouts));

        job.Dispose();
        Beat(times: 1);
        Assert.NotEqual(0, _timeouts);
    }

    [Fact]
    public void The_leader_commits_what_the_job_writes_while_it_ends()
    {
        using var job = Begin();
        Transfer();

        Client.Proposes("a");
        N3.Accepts(_term, match: 2);

        Assert.Equal(["2:a"], Applied);
    }

    [Fact]
    public void A_job_that_does_not_end_delays_the_transfer_until_its_time_limit()
    {
        using var job = Begin();
        Transfer();

        Beat(times: 29);
        Assert.Equal(0, _timeouts);
        Beat(times: 1);

        Assert.NotEqual(0, _timeouts);
        Assert.Contains("raft.leader-work-timeout", Assert.Single(Warnings()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_job_that_outlasts_the_time_limit_raises_an_alarm_until_it_ends()
    {
        var job = Begin();
        Transfer();

        Beat(times: 30);
        Assert.Equal("Work for the leader has not ended within 3 s.", Status().LeaderWorkAlarm);
        Assert.Single(Warnings());

        job.Dispose();
        Assert.Null(Status().LeaderWorkAlarm);
    }

    [Fact]
    public void No_job_begins_during_a_transfer()
    {
        Transfer();

        Assert.Null(Jobs.TryBegin(() => { }));
    }

    [Fact]
    public void After_a_failed_transfer_that_has_ended_a_job_the_leader_takes_a_new_term_in_which_it_begins_again()
    {
        var job = Begin();
        Transfer();
        job.Dispose();

        Beat(times: 12);
        Assert.Equal((RaftRole.Candidate, _term + 1), (Status().Role, Status().Term.Value));
        N2.Sends(new VoteGranted(Cluster, N2.Id, new Term(_term + 1)));

        Assert.Equal(RaftRole.Leader, Status().Role);
        Begin().Dispose();
    }

    [Fact]
    public void After_a_failed_transfer_without_a_job_one_can_begin_in_the_same_term()
    {
        Transfer();

        Beat(times: 12);

        Assert.Equal((RaftRole.Leader, _term), (Status().Role, Status().Term.Value));
        Begin().Dispose();
    }

    [Fact]
    public void The_status_names_a_job_for_as_long_as_it_fails()
    {
        Jobs.Report(this, "Invoices has failed.");
        Assert.Equal("Invoices has failed.", Status().LeaderWorkAlarm);

        Jobs.Report(this, failure: null);
        Assert.Null(Status().LeaderWorkAlarm);
    }

    [Fact]
    public void A_node_avoids_the_leadership_while_its_job_can_not_begin_again()
    {
        Jobs.Report(this, "Invoices has not ended.", isStuck: true);
        Assert.Equal(LeadershipPreference.Avoid, Status().Preference);

        Jobs.Report(this, failure: null);
        Assert.Equal(LeadershipPreference.Neutral, Status().Preference);
    }

    private IDisposable Begin() => Assert.IsAssignableFrom<IDisposable>(Jobs.TryBegin(() => Interlocked.Increment(ref _stops)));

    private void Transfer()
    {
        Tell(new TransferLeadership(N2.Id), _operator.Ref);
        Settle();
    }

    /// <summary>Both followers answer each heartbeat, and N2 ignores TimeoutNow.</summary>
    private void Beat(int times)
    {
        for (var i = 0; i < times; i++)
        {
            HeartbeatIntervalPasses();
            _timeouts += N2.TakeAll().OfType<TimeoutNow>().Count();
            N2.Accepts(_term, match: 1, round: 1);
            N3.Accepts(_term, match: 1, round: 1);
        }
    }
}
