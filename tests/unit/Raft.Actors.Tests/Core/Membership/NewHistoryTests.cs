using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Membership;

public sealed class NewHistoryTests
{
    private static readonly DateTimeOffset Noon = new(2027, 1, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly LogPoint Young = LogPoint.Zero with { Index = new(40), Term = new(2) };

    [Fact]
    public void Two_executions_of_a_recovery_at_the_same_time_begin_at_different_indexes()
    {
        var (history, cluster) = (new NewHistory(Noon, Floor: default), new ClusterId("recovered"));

        Assert.NotEqual(
            history.StartOf(Young, Young.Term, cluster, recoveryNumber: 1).Index,
            history.StartOf(Young, Young.Term, cluster, recoveryNumber: 2).Index);
    }

    /// <summary>Each cluster runs for a second, and is backed up at its start and at its end.</summary>
    [Fact]
    public void Indexes_and_terms_rise_whichever_backup_is_restored_next()
    {
        var used = Young with { Index = new(100 * 3 * (1L << 33)), Term = new(100 * Term.HistoryGap) };
        var (backups, random) = (new List<LogPoint> { Young, used }, new Random(1));
        for (var second = 0; second < 1000; second++)
        {
            var backup = second % 3 == 2 ? backups[^1] : backups[random.Next(backups.Count)];

            var start = StartOf(backup, Noon.AddSeconds(second), cluster: $"c{second}");

            Assert.True(start.Index > used.Index && start.Term > used.Term);
            used = start with { Index = start.Index + 800_000, Term = new(start.Term.Value + 10) };
            backups.AddRange(start, used);
        }
    }

    [Theory]
    [InlineData(-3_600_000)]
    [InlineData(0)]
    [InlineData(20)]
    [InlineData(3_600_000)]
    public void State_machines_can_tell_a_second_restore_by_its_gap_however_soon_it_follows(int milliseconds)
    {
        var first = StartOf(Young, Noon);

        var second = StartOf(first, Noon.AddMilliseconds(milliseconds));

        Assert.True(second.Index - first.Index >= first.Index.GapToNextHistory);
        Assert.True(second.Term.Value - first.Term.Value >= first.Term.GapToNextHistory);
    }

    [Theory]
    [InlineData(1970)]
    [InlineData(9999)]
    public void An_absurd_clock_needs_a_floor_and_is_then_ignored(int year)
    {
        var (now, floor) = (Noon.AddYears(year - Noon.Year), new HistoryFloor(Index: 1L << 50, Term: 0));

        Assert.Contains("Set the clock", new NewHistory(now, default).Problem, StringComparison.Ordinal);
        Assert.Null(new NewHistory(now, floor).Problem);
        Assert.InRange(StartOf(Young, now, floor).Index.Value, floor.Index, floor.Index + (1L << 37));
    }

    [Fact]
    public void Two_restores_with_the_same_floor_do_not_share_their_indexes()
    {
        var floor = new HistoryFloor(HistoryFloor.MaxIndex, HistoryFloor.MaxTerm);

        Assert.Equal(1_000_000, StartOf(Young, Noon.AddSeconds(1), floor).Index - StartOf(Young, Noon, floor).Index);
    }

    private static LogPoint StartOf(LogPoint last, DateTimeOffset now, HistoryFloor floor = default, string cluster = "new") =>
        new NewHistory(now, floor).StartOf(last, last.Term, new ClusterId(cluster));
}
