using Raft.Faults.Checks;
using Raft.Faults.Load;
using Xunit;

namespace Raft.Faults.Tests;

public sealed class WriteLatencyTests
{
    [Fact]
    public void One_of_a_hundred_writes_may_take_longer()
    {
        var writes = Enumerable.Range(0, 99).Select(_ => Write(6, 6.1)).Append(Write(6, 9)).ToArray();
        Assert.Equal(Seconds(0.1), Of(writes).Before);
        Assert.Equal(Seconds(3), Of([.. writes, Write(6, 9)]).Before);
    }

    [Fact]
    public void The_first_half_of_the_time_before_the_fault_and_the_time_after_it_do_not_count()
    {
        var latency = Of([Write(1, 4), Write(6, 7), Write(11, 13), Write(21, 25)]);
        Assert.Equal((Seconds(1), Seconds(2), 2), (latency.Before, latency.During, latency.Factor));
    }

    [Fact]
    public void A_write_that_overlaps_the_fault_belongs_to_it() =>
        Assert.Equal(Seconds(4), Of([Write(9, 13), Write(19, 21)]).During);

    [Fact]
    public void Writes_without_an_acknowledgement_are_counted_instead()
    {
        var latency = Of([Write(11, 12, Fate.NotDone), Write(11, 13, Fate.Unknown), Write(11, 12, Fate.Unknown), Write(11, 12)]);
        Assert.Equal((Seconds(1), 1, 2), (latency.During, latency.Refused, latency.Failed));
    }

    /// <summary>The fault lasts from second 10 to second 20.</summary>
    private static WriteLatency Of(IReadOnlyList<TimedWrite> writes) => WriteLatency.Of(writes, Seconds(10), Seconds(20));

    private static TimedWrite Write(double begun, double ended, Fate fate = Fate.Answered) =>
        new(Node: 0, Seconds(begun), Seconds(ended), fate);

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);
}
