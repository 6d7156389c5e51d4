using Raft.Actors.Inspection;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Inspection;

/// <summary>The round trip that <c>raft doctor</c> judges. All times are milliseconds.</summary>
public sealed class PingsTests
{
    private readonly List<double> _timeouts = [];

    [Fact]
    public async Task A_slow_first_ping_does_not_count() => Assert.Equal(2, await MeasureAsync(94, 2, 5));

    [Fact]
    public async Task A_slow_peer_counts_as_reached_and_delays_the_answer_no_further()
    {
        Assert.Equal(700, await MeasureAsync(700, null));
        Assert.Equal([1000, 300], _timeouts);
    }

    [Fact]
    public async Task A_silent_peer_is_pinged_once()
    {
        Assert.Null(await MeasureAsync(null, 1));
        Assert.Equal([1000], _timeouts);
    }

    private async Task<long?> MeasureAsync(params long?[] roundTrips)
    {
        Task<PeerView> PingAsync(TimeSpan timeout)
        {
            _timeouts.Add(timeout.TotalMilliseconds);
            return Task.FromResult(new PeerView(new NodeId("n2"), roundTrips[_timeouts.Count - 1] * 1000, null, null));
        }

        return (await Pings.FastestAsync(PingAsync, TimeSpan.FromSeconds(1))).RoundTripMicroseconds / 1000;
    }
}
