using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

public sealed class ReplayPagesTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(6)]
    public Task A_replay_that_a_deletion_overtakes_fails(long deletedTo) =>
        Assert.ThrowsAsync<IOException>(() => ReplayAsync([1, 2, 3, 4, 5, 6], deletedTo));

    [Fact]
    public async Task A_deletion_of_replayed_events_does_no_harm() =>
        Assert.Equal([1, 2, 3, 4], await ReplayAsync([1, 2, 3, 4], deletedTo: 2));

    [Fact]
    public async Task The_gaps_of_rejected_writes_are_passed_over() =>
        Assert.Equal([2, 3, 7, 9], await ReplayAsync([2, 3, 7, 9], deletedTo: 0));

    /// <summary>Pages have two events, and the deletion follows the first page.</summary>
    private static async Task<List<long>> ReplayAsync(List<long> events, long deletedTo)
    {
        var end = events[^1];
        Task<Page> AskAsync(Read read)
        {
            long[] found = [.. events.Where(number => number > read.After && number <= read.To).Take(2)];
            events.RemoveAll(number => number <= deletedTo);
            var rows = found.Select(number => new Row { Number = number });
            return Task.FromResult(new Page { Rows = { rows }, Position = found is [_, var last] ? last : end, End = end });
        }

        List<long> replayed = [];
        var all = new Read { To = long.MaxValue, Max = long.MaxValue };
        await foreach (var page in ReplayPages.ReadAsync(all, AskAsync, hasMissedSnapshot: () => Task.FromResult(false)))
            replayed.AddRange(page.Rows.Select(row => row.Number));
        return replayed;
    }
}
