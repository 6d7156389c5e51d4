using CsCheck;
using Raft.Actors.Telemetry;
using Xunit;

namespace Raft.Actors.Tests.Telemetry;

public sealed class DurationHistogramTests
{
    [Fact]
    public void Between_two_readings_are_only_the_durations_that_came_after_the_first()
    {
        var histogram = new DurationHistogram();
        histogram.Add(TimeSpan.FromMilliseconds(1));
        var first = histogram.Read();
        histogram.Add(TimeSpan.FromSeconds(1));

        var between = DurationHistogram.Between(first, histogram.Read());

        Assert.Equal(1, between.Counts.Sum());
        AssertNear(1_000_000, between.Quantile(0.5));
    }

    [Fact]
    public void Quantiles_are_never_too_low_and_an_eighth_too_high_at_the_most() =>
        Gen.Long[0, 3_600_000_000].Array[1, 300].Seeded().Sample(microseconds =>
        {
            var histogram = new DurationHistogram();
            foreach (var duration in microseconds) histogram.Add(TimeSpan.FromMicroseconds(duration));

            var (count, p50, p99) = (histogram.Counts.Sum(), histogram.Quantile(0.5), histogram.Quantile(0.99));

            Array.Sort(microseconds);
            Assert.Equal(microseconds.Length, count);
            AssertNear(microseconds[(microseconds.Length - 1) / 2], p50);
            AssertNear(microseconds[microseconds.Length - 1 - (microseconds.Length / 100)], p99);
        });

    private static void AssertNear(long exact, TimeSpan quantile) =>
        Assert.InRange(quantile.TotalMicroseconds, exact, exact * 1.125);
}
