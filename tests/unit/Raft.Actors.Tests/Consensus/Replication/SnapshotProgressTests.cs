using Raft.Actors.Protocol;
using Raft.Actors.Replication;
using Xunit;

namespace Raft.Actors.Tests.Replication;

/// <summary>A follower that lacks entries which its leader has compacted (Raft §7).</summary>
public sealed class SnapshotProgressTests
{
    private static readonly LogIndex First = new(11);

    [Fact]
    public void A_follower_is_looked_for_no_further_back_than_the_leaders_first_entry()
    {
        var progress = new Progress(new LogIndex(4), window: 2, windowBytes: long.MaxValue, TimeSpan.Zero);
        progress.OnSent(new LogIndex(5), bytes: 1);

        progress.OnCompacted(First);

        Assert.Equal((ReplicationMode.Probe, First), (progress.Mode, progress.Next));
        Assert.True(progress.CanSend);
    }

    [Fact]
    public void What_was_on_its_way_is_looked_for_again_when_the_leader_drops_it()
    {
        var progress = new Progress(new LogIndex(4), window: 1, windowBytes: long.MaxValue, TimeSpan.Zero);
        progress.OnAccepted(new LogIndex(4), newestRound: 0);
        progress.OnSent(new LogIndex(6), bytes: 1);

        progress.OnCompacted(First);

        Assert.Equal((ReplicationMode.Probe, First, 0), (progress.Mode, progress.Next, progress.Inflight));
    }

    [Fact]
    public void A_follower_that_is_ahead_of_the_leaders_first_entry_is_left_alone()
    {
        var progress = new Progress(new LogIndex(20), window: 2, windowBytes: long.MaxValue, TimeSpan.Zero);
        progress.OnAccepted(new LogIndex(20), newestRound: 0);

        progress.OnCompacted(First);

        Assert.Equal((ReplicationMode.Replicate, new LogIndex(21)), (progress.Mode, progress.Next));
    }

    [Fact]
    public void No_entries_are_sent_while_a_snapshot_is()
    {
        var progress = Sending();

        Assert.False(progress.CanSend);
        Assert.False(progress.OnRejected(new LogIndex(10), new LogIndex(3)));
        Assert.Equal((ReplicationMode.Snapshot, First), (progress.Mode, progress.Next));
    }

    [Fact]
    public void It_ends_when_the_follower_has_all_that_the_leader_dropped()
    {
        var progress = Sending();

        progress.OnAccepted(new LogIndex(9), newestRound: 0);
        Assert.Equal(ReplicationMode.Snapshot, progress.Mode);
        progress.OnAccepted(new LogIndex(15), newestRound: 0);

        Assert.Equal((ReplicationMode.Replicate, new LogIndex(16)), (progress.Mode, progress.Next));
        Assert.Null(progress.Transfer);
    }

    [Fact]
    public void A_silent_follower_is_looked_for_at_the_leaders_first_entry()
    {
        var progress = Sending();

        progress.GiveUpSnapshot();

        Assert.Equal((ReplicationMode.Probe, First), (progress.Mode, progress.Next));
        Assert.Null(progress.Transfer);
    }

    [Fact]
    public void A_newer_snapshot_is_sent_from_its_first_byte_on()
    {
        var progress = Sending();
        var older = progress.TransferOf(new LogIndex(15), 100, window: 50);
        older.OnReceived(new LogIndex(15), older.OnSent(40, round: 1), 40);

        Assert.Same(older, progress.TransferOf(new LogIndex(15), 100, window: 50));
        Assert.Equal(0, progress.TransferOf(new LogIndex(18), 100, window: 50).Offset);
    }

    private static Progress Sending()
    {
        var progress = new Progress(new LogIndex(20), window: 2, windowBytes: long.MaxValue, TimeSpan.Zero);
        progress.BeginSnapshot(First);
        return progress;
    }
}
