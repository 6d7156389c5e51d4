using Raft.Simulation.Checks.Effects;
using Xunit;

namespace Raft.Simulation.Tests.Checks.Effects;

/// <summary>n2 hears n1 for 2 s after the last entry, and is elected a second later.</summary>
public sealed class LogTimeKeepsPaceTests
{
    private readonly CheckedRun _run = new(new LogTimeKeepsPace());

    public LogTimeKeepsPaceTests()
    {
        _run.Lead(1, term: 1);
        _run.Append(1, CheckedRun.Entry(1, 1));
        _run.Append(2, CheckedRun.Entry(1, 1));
        _run.Send(2, 1, Rpcs.Accepted(2, term: 1, match: 1));
        _run.At(2000);
        _run.Send(1, 2, Rpcs.Round(1, term: 1, round: 20));
        _run.Send(2, 1, Rpcs.Accepted(2, term: 1, match: 1, round: 20));
        _run.At(3000);
        _run.Lead(2, term: 2);
    }

    [Fact]
    public void A_new_leader_adds_the_time_for_which_it_heard_the_former_one()
    {
        BeginTerm(seconds: 2);

        Assert.Equal(1, _run.Examined);
    }

    [Fact]
    public void Less_time_contradicts_it() => _run.Contradicts(
        "n2 heard a leader for 00:00:02 after entry 1",
        "n2 begins term 2 with a log time that is 00:00:01 later",
        () => BeginTerm(seconds: 1));

    [Fact]
    public void More_time_than_has_passed_contradicts_it() => _run.Contradicts(
        "entry 1 was made 00:00:03 ago",
        "n2 begins term 2 with a log time that is 00:00:04 later",
        () => BeginTerm(seconds: 4));

    private void BeginTerm(int seconds) => _run.Append(2, CheckedRun.Entry(2, 2) with { Time = TimeSpan.FromSeconds(seconds) });
}
