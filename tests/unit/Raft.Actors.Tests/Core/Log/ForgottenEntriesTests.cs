using Raft.Actors.Log;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Log;

/// <summary>A log whose oldest entries are no longer in memory: it knows their terms.</summary>
public sealed class ForgottenEntriesTests
{
    /// <summary>Entries 1 to 8, of which 5 to 8 are in memory.</summary>
    private readonly RaftLog _log = Logs.Of(1, 1, 2, 3, 3, 3, 4, 6);

    public ForgottenEntriesTests() => _log.Forget(maxBytes: 0, new LogIndex(4));

    [Fact]
    public void Terms_and_conflicts_are_found_as_before()
    {
        var whole = Logs.Of(1, 1, 2, 3, 3, 3, 4, 6);

        Assert.Equal((1, 8, 4), (_log.FirstIndex.Value, _log.LastIndex.Value, _log.InMemoryAfter.Index.Value));
        for (var i = 0; i <= 9; i++)
        {
            Assert.Equal(whole.TermAt(new LogIndex(i)), _log.TermAt(new LogIndex(i)));
            Assert.Equal(whole.ConflictAt(new LogIndex(i)), _log.ConflictAt(new LogIndex(i)));
            Assert.Equal(whole.LastIndexOf(new Term(i)), _log.LastIndexOf(new Term(i)));
        }
    }

    [Fact]
    public void Only_as_much_is_forgotten_as_the_limit_says()
    {
        var log = Logs.Of(1, 1, 1);
        var bytes = log.BytesInMemory / 3;

        log.Forget(2 * bytes, new LogIndex(3));

        Assert.Equal((1, 2 * bytes), (log.InMemoryAfter.Index.Value, log.BytesInMemory));
    }

    [Fact]
    public void A_few_entries_above_the_limit_stay()
    {
        var log = Logs.Of(1, 1, 1, 1, 1);
        var bytes = log.BytesInMemory;

        log.Forget(bytes / 5 * 4, new LogIndex(5));

        Assert.Equal((0, bytes), (log.InMemoryAfter.Index.Value, log.BytesInMemory));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    [InlineData(6)]
    public void A_snapshot_may_replace_less_or_more_than_was_forgotten(long last)
    {
        _log.Compact(new LogPoint(new LogIndex(last), _log.TermAt(new LogIndex(last))!.Value, TimeSpan.Zero));

        Assert.Equal((last + 1, Math.Max(last, 4), 8), (
            _log.FirstIndex.Value, _log.InMemoryAfter.Index.Value, _log.LastIndex.Value));
        Assert.Null(_log.TermAt(new LogIndex(last - 1)));
        for (var i = last; i <= 8; i++)
            Assert.Equal(new long[] { 1, 1, 2, 3, 3, 3, 4, 6 }[i - 1], _log.TermAt(new LogIndex(i))!.Value.Value);
    }
}
