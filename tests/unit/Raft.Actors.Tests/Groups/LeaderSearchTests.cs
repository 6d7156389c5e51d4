using Raft.Actors.Groups;
using Xunit;

namespace Raft.Actors.Tests.Groups;

public sealed class LeaderSearchTests
{
    private readonly List<TimeSpan> _waits = [];

    [Theory]
    [InlineData(-1)]
    [InlineData(3_600_000)]
    public async Task A_search_outlasts_an_election_and_no_look_waits_long_for_a_silent_node(int milliseconds)
    {
        var found = await SearchAsync(TimeSpan.FromMilliseconds(milliseconds), new NoAnswerException("No node leads."));

        Assert.Equal("n2", found);
        Assert.Equal([TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(2)], _waits);
    }

    [Fact]
    public async Task A_search_without_time_looks_once() =>
        await Assert.ThrowsAsync<NoAnswerException>(() => SearchAsync(TimeSpan.Zero, new NoAnswerException("No node leads.")));

    [Fact]
    public async Task A_refusal_ends_the_search() => await Assert.ThrowsAsync<SnapshotRefusedException>(
        () => SearchAsync(Timeout.InfiniteTimeSpan, new SnapshotRefusedException("It is of another cluster.")));

    private Task<string> SearchAsync(TimeSpan timeout, Exception first) => LeaderSearch.RepeatAsync(
        wait =>
        {
            _waits.Add(wait);
            return _waits.Count == 1 ? Task.FromException<string>(first) : Task.FromResult("n2");
        },
        timeout,
        default);
}
