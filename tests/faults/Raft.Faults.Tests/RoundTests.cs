using Raft.Faults.Checks;
using Raft.Faults.Load;
using Raft.Faults.Rounds;
using Xunit;

namespace Raft.Faults.Tests;

public sealed class RoundTests
{
    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Where_latency_counts_every_write_must_be_answered(int failed, bool isSound)
    {
        var latency = new WriteLatency(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1), Refused: 3, failed);
        Assert.Equal(isSound, RoundWith(latency).IsSound);
    }

    [Fact]
    public void Elsewhere_writes_may_fail() => Assert.True(RoundWith(latency: null).IsSound);

    private static Round RoundWith(WriteLatency? latency) => new(
        "round", new RoundKeys("round"), new Recorder(), TimeSpan.Zero, TimeSpan.Zero, IsLate: false, 0, latency);
}
