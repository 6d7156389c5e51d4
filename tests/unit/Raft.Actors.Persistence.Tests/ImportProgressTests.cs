using Akka.Persistence.Query;
using Raft.Actors.Persistence.Import;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

public sealed class ImportProgressTests
{
    [Theory]
    [InlineData(0, 20_000, "copied 0 of 20,000 events")]
    [InlineData(5_000, 20_000, "copied 5,000 of 20,000 events, and needs about 30 s for the rest")]
    [InlineData(100, 6_100, "copied 100 of 6,100 events, and needs about 10 min for the rest")]
    [InlineData(5_000, 0, "copied 5,000 events")]
    public void The_estimate_follows_the_speed_so_far(long done, long total, string text) =>
        Assert.Equal(text, ImportProgress.Describe("copied", done, total, "events", TimeSpan.FromSeconds(10)));

    [Fact]
    public void A_query_goes_back_further_each_time_until_it_has_tried_the_beginning()
    {
        var (position, tried) = (new QueryPosition(), new List<Offset>());
        for (var page = 1; page <= 9; page++) position.Advance(Offset.Sequence(page));

        while (position.TryStepBack()) tried.Add(position.Offset);

        Assert.Equal([Offset.Sequence(8), Offset.Sequence(6), Offset.Sequence(2), Offset.NoOffset()], tried);
    }
}
