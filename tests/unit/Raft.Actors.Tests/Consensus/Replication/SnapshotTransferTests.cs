using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Xunit;

namespace Raft.Actors.Tests.Replication;

/// <summary>The parts of a snapshot on their way to a follower.</summary>
public sealed class SnapshotTransferTests
{
    private static readonly LogIndex Index = new(15);

    private readonly SnapshotTransfer _transfer = new(Index, length: 100, window: 50);

    [Fact]
    public void The_answer_to_the_first_part_tells_what_the_follower_has()
    {
        Assert.True(_transfer.HasRoom);
        var first = _transfer.OnSent(10, round: 7);
        Assert.False(_transfer.HasRoom);

        Assert.True(_transfer.OnReceived(Index, first, 40));

        Assert.Equal((40, 40, true), (_transfer.Offset, _transfer.Next, _transfer.HasRoom));
    }

    [Fact]
    public void Some_parts_are_under_way_until_the_follower_has_them_on_disk()
    {
        Begin(at: 0);
        var first = _transfer.OnSent(30, round: 7);
        Assert.True(_transfer.HasRoom);
        var second = _transfer.OnSent(30, round: 7);
        Assert.False(_transfer.HasRoom);

        Assert.True(_transfer.OnReceived(Index, first, 30));
        Assert.Equal((30, true), (_transfer.Offset, _transfer.HasRoom));
        _transfer.IsReading = true;
        Assert.False(_transfer.HasRoom);
        Assert.True(_transfer.OnReceived(Index, second, 60));
        Assert.Equal(60, _transfer.Offset);
    }

    [Fact]
    public void After_a_lost_part_one_part_goes_where_the_follower_lacks_bytes_and_then_the_others()
    {
        Begin(at: 0);
        _transfer.OnSent(10, round: 7);
        var second = _transfer.OnSent(10, round: 7);

        Assert.True(_transfer.OnReceived(Index, second, 0));
        Assert.Equal((0, 0), (_transfer.Offset, _transfer.Next));
        var again = _transfer.OnSent(10, round: 7);
        Assert.False(_transfer.HasRoom);
        Assert.True(_transfer.OnReceived(Index, again, 10));
        Assert.Equal((10, true), (_transfer.Next, _transfer.HasRoom));
    }

    [Fact]
    public void An_answer_counts_once()
    {
        Begin(at: 0);
        var first = _transfer.OnSent(10, round: 7);

        Assert.True(_transfer.OnReceived(Index, first, 10));
        Assert.False(_transfer.OnReceived(Index, first, 10));
    }

    [Theory]
    [InlineData(14, 1, 40)]
    [InlineData(15, 1, -1)]
    [InlineData(15, 1, 101)]
    [InlineData(15, 2, 40)]
    public void An_invalid_answer_changes_nothing(long index, long part, long offset)
    {
        _transfer.OnSent(10, round: 7);

        Assert.False(_transfer.OnReceived(new LogIndex(index), part, offset));
        Assert.False(_transfer.HasRoom);
    }

    [Fact]
    public void The_first_part_is_sent_again_when_a_later_round_is_answered()
    {
        _transfer.OnSent(10, round: 7);

        _transfer.OnRound(7);
        Assert.False(_transfer.HasRoom);
        _transfer.OnRound(8);
        Assert.Equal((true, 0), (_transfer.HasRoom, _transfer.Next));
    }

    /// <summary>A disk that is slower than the heartbeats must not keep the transfer from its first answer.</summary>
    [Fact]
    public void A_late_answer_to_the_first_part_counts_after_it_was_sent_again()
    {
        var first = _transfer.OnSent(10, round: 7);
        _transfer.OnRound(8);
        _transfer.OnSent(10, round: 8);

        Assert.True(_transfer.OnReceived(Index, first, 10));
        Assert.Equal((10, true), (_transfer.Next, _transfer.HasRoom));
    }

    [Fact]
    public void Later_parts_may_wait_for_a_slow_disk_for_some_rounds_before_they_are_lost()
    {
        Begin(at: 0);
        _transfer.OnSent(10, round: 7);

        _transfer.OnRound(7 + SnapshotTransfer.TimeoutRounds);
        Assert.Equal(10, _transfer.Next);
        _transfer.OnRound(8 + SnapshotTransfer.TimeoutRounds);
        Assert.Equal(0, _transfer.Next);
    }

    [Fact]
    public void A_follower_that_has_the_whole_snapshot_is_asked_only_with_the_next_round()
    {
        Begin(at: 90);
        Assert.True(_transfer.OnReceived(Index, _transfer.OnSent(10, round: 7), 100));

        Assert.Equal((100, 100, false), (_transfer.Offset, _transfer.Next, _transfer.HasRoom));
        _transfer.OnRound(8);
        Assert.True(_transfer.HasRoom);
    }

    private void Begin(long at) => _transfer.OnReceived(Index, _transfer.OnSent(10, round: 7), at);
}
