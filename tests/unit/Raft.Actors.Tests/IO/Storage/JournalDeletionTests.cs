using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Actors.Tests.Log;
using Xunit;

namespace Raft.Actors.Tests.Storage;

/// <summary>Events that a snapshot replaces are deleted in batches, with a pause before each.</summary>
public sealed class JournalDeletionTests
{
    private const int Batch = ReplacedEvents.BatchSize;
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(1);

    private readonly JournalOwner _owner = new();
    private readonly DurableJournal _journal;
    private int _appended;

    public JournalDeletionTests() => _journal = new DurableJournal(
        _owner, new JournalLimits(MaxAppendEntries: 1, MaxAppendBytes: 1, MaxPendingBytes: 100, Stall, TimeSpan.FromSeconds(30)));

    [Fact]
    public void What_is_replaced_goes_in_batches_with_a_pause_before_each()
    {
        _journal.DeleteTo(Batch + 10);
        _journal.Flush();
        Assert.Equal((1, 0), (_owner.Pauses, _owner.Deletions.Count));

        PauseEnds();
        Assert.Equal([Batch], _owner.Deletions);
        Assert.True(_journal.IsDeleting);

        _journal.OnDeleted(Batch);
        Assert.Equal((2, 1), (_owner.Pauses, _owner.Deletions.Count));
        Assert.False(_journal.IsDeleting);

        PauseEnds();
        Assert.Equal([Batch, Batch + 10], _owner.Deletions);
        _journal.OnDeleted(Batch + 10);
        Assert.Equal(2, _owner.Pauses);
    }

    [Fact]
    public void Of_a_large_snapshot_a_few_parts_go_at_once()
    {
        for (var i = 1; i <= 2 * ReplacedEvents.MaxParts; i++)
            _journal.OnRecovering(new SnapshotPartSaved(new LogIndex(1), Offset: i - 1, new byte[1]), sequenceNr: 2 * i);
        _journal.DeleteTo(Batch);
        PauseEnds();
        _journal.OnDeleted(_owner.Deletions[^1]);
        PauseEnds();

        Assert.Equal([(2 * ReplacedEvents.MaxParts) + 1, Batch], _owner.Deletions);
    }

    [Fact]
    public void Behind_events_that_recovery_found_deleted_the_next_ones_go()
    {
        _journal.OnRecovered(LogIndex.Zero, deletedTo: 1000);
        _journal.DeleteTo(1000 + (2 * Batch));
        PauseEnds();

        Assert.Equal([1000 + Batch], _owner.Deletions);
    }

    [Fact]
    public void A_write_under_way_comes_first_and_a_write_that_waits_comes_after_one_batch()
    {
        _journal.DeleteTo(3 * Batch);
        Append(1);
        _journal.Flush();
        Append(1);
        PauseEnds();
        Assert.Single(_owner.Writes);
        Assert.Empty(_owner.Deletions);

        _owner.FinishWrite();
        Assert.Equal([Batch], _owner.Deletions);
        Assert.Single(_owner.Writes);

        _journal.OnDeleted(Batch);
        Assert.Equal(2, _owner.Writes.Count);
        _owner.FinishWrite();
        Assert.Single(_owner.Deletions);
    }

    [Fact]
    public void However_often_events_are_replaced_there_is_one_pause_at_a_time()
    {
        _journal.DeleteTo(10);
        _journal.DeleteTo(20);
        Assert.Equal(1, _owner.Pauses);

        PauseEnds();
        _journal.DeleteTo(30);
        Assert.Equal(1, _owner.Pauses);
        _journal.OnDeleted(20);
        Assert.Equal(2, _owner.Pauses);
    }

    [Fact]
    public void A_busy_node_deletes_one_event_for_each_that_it_writes()
    {
        _journal.DeleteTo(100 * Batch);
        Append(2 * Batch);
        _journal.Flush();
        PauseEnds();

        _owner.FinishWrite();

        Assert.Equal([2 * Batch], _owner.Deletions);
    }

    [Fact]
    public void While_a_deletion_is_under_way_the_role_may_append_and_nothing_is_written()
    {
        _owner.Gather = () => Append(_appended == 0 ? 1 : 0);
        _owner.AddPart = () => Assert.False(_journal.IsDeleting);
        _journal.DeleteTo(10);
        PauseEnds();
        Assert.Equal(1, _appended);
        Assert.Equal([10], _owner.Deletions);

        _journal.Flush();
        Assert.Empty(_owner.Writes);

        _journal.OnDeleted(10);
        Assert.Single(_owner.Writes);
    }

    /// <summary>The other nodes commit entries meanwhile, but what waits in memory has a limit.</summary>
    [Fact]
    public void A_deletion_holds_up_the_role_when_too_much_waits_for_it_and_the_disk_does_not_count_as_stalled()
    {
        var asked = 0;
        _journal.DeleteTo(10);
        PauseEnds();
        Append(20);
        _owner.Gather = () => asked++;
        _owner.Now += 2 * Stall;

        _journal.Flush();
        Assert.Equal(0, asked);
        Assert.False(_journal.IsStalled);

        _journal.OnDeleted(10);
        Assert.Equal(1, asked);
        Assert.Single(_owner.Writes);
        Assert.False(_journal.IsStalled);
        _owner.Now += Stall;
        Assert.True(_journal.IsStalled);
    }

    [Fact]
    public void A_deletion_that_failed_is_tried_again_with_the_next_snapshot_only()
    {
        _journal.DeleteTo(10);
        PauseEnds();
        _journal.OnDeleteFailed();
        Assert.Equal((1, 1), (_owner.Pauses, _owner.Deletions.Count));
        Assert.False(_journal.IsDeleting);

        _journal.DeleteTo(20);
        PauseEnds();
        Assert.Equal([10, 20], _owner.Deletions);
    }

    [Fact]
    public void A_deletion_that_is_never_answered_is_noticed()
    {
        _journal.DeleteTo(10);
        PauseEnds();

        Assert.Throws<TimeoutException>(() => _journal.OnDeadline(Assert.Single(_owner.Deadlines)));
    }

    private void PauseEnds()
    {
        _journal.OnDeletionDue();
        _journal.Flush();
    }

    private void Append(int count)
    {
        for (var i = 0; i < count; i++)
            _journal.Append(new EntriesAppended([Logs.Entry(++_appended, 1)]));
    }
}
