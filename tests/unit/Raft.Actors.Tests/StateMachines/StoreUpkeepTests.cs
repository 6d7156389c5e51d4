using Akka.TestKit;
using Raft.Actors.Execution;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Stores;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.StateMachines;

public sealed class StoreUpkeepTests : PatientTestKit
{
    private readonly FakeStore _store = new();
    private readonly StoreRoom _room;
    private readonly StoreUpkeep _upkeep;

    public StoreUpkeepTests()
        : base("akka.scheduler.implementation = \"Akka.TestKit.TestScheduler, Akka.TestKit\"")
    {
        _room = new StoreRoom(_store, _store);
        _upkeep = new StoreUpkeep(_store, _room, new StoreTurns(TestActor, Sys.Scheduler, RunAtOnce), TimeSpan.FromDays(1));
    }

    [Theory]
    [InlineData(250, 0)]
    [InlineData(251, 1)]
    public void Space_is_reclaimed_once_the_deleted_rows_exceed_a_quarter_of_the_others(long deleted, int reclaims)
    {
        Commit(deleted);

        Assert.Equal(reclaims, _store.Reclaims);
    }

    [Theory]
    [InlineData(5000, 0)]
    [InlineData(1050, 1)]
    public void Overwritten_rows_are_left_to_the_engine_unless_the_disk_is_tight(long free, int reclaims)
    {
        (_store.Bytes, _store.Space) = (1200, (10_000, free));

        Commit(deleted: 0);

        Assert.Equal(reclaims, _store.Reclaims);
    }

    [Fact]
    public void Reclaiming_waits_for_a_backup_that_reads_the_deleted_rows_and_then_needs_no_further_commit()
    {
        _store.HasOldViews = true;
        Commit(deleted: 9000);
        TakeTurnAfterASecond();
        Assert.Equal((0, 0), (_store.Reclaims, _upkeep.Reclaimed));

        _store.HasOldViews = false;
        TakeTurnAfterASecond();
        ExpectMsg<StoreTurn>().Run();

        Assert.Equal((1, 9000), (_store.Reclaims, _upkeep.Reclaimed));
    }

    [Fact]
    public void A_merge_that_has_failed_is_not_booked_as_done_and_is_tried_again()
    {
        _store.Failure = new UnfinishedMergeException();
        Commit(deleted: 9000);
        ExpectMsg<StoreTurn>().Run();
        Assert.Equal((1, 0), (_store.Reclaims, _upkeep.Reclaimed));

        _store.Failure = null;
        TakeTurnAfterASecond();
        ExpectMsg<StoreTurn>().Run();

        Assert.Equal((2, 9000), (_store.Reclaims, _upkeep.Reclaimed));
    }

    [Fact]
    public void Rows_that_are_overwritten_during_a_merge_get_another_one()
    {
        (_store.Bytes, _store.Space) = (1200, (10_000, 1050));
        Commit(deleted: 0);

        Commit(deleted: 0);
        ExpectMsg<StoreTurn>().Run();
        ExpectMsg<StoreTurn>().Run();

        Assert.Equal(2, _store.Reclaims);
    }

    [Fact]
    public void A_store_is_opened_again_if_writes_wait_for_a_merge_that_the_engine_keeps_skipping()
    {
        (_store.Bytes, _store.Space, _store.Failure) = (2000, (10_000, 1050), new UnfinishedMergeException());
        Commit(deleted: 0);
        for (var attempt = 1; attempt < 3; attempt++)
        {
            ExpectMsg<StoreTurn>().Run();
            TakeTurnAfterASecond();
        }

        Assert.Throws<StateLostException>(ExpectMsg<StoreTurn>().Run);
    }

    [Fact]
    public void Small_files_are_merged_although_nothing_was_deleted()
    {
        _store.IsFragmented = true;

        Commit(deleted: 0);

        Assert.Equal((false, 0), (_store.IsFragmented, _store.Reclaims));
    }

    private void Commit(long deleted)
    {
        _room.Record = new StoreCommit { RowBytes = 1000, DeletedBytes = deleted };
        _room.Measure(buffered: 0);
        _upkeep.OnCommitted(reclaimed: 0);
    }

    private static void RunAtOnce(Action work, Action<Exception?> then) => then(Record.Exception(work));

    private void TakeTurnAfterASecond()
    {
        ((TestScheduler)Sys.Scheduler).Advance(TimeSpan.FromSeconds(1));
        ExpectMsg<StoreTurn>().Run();
    }
}
