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
    private readonly CountingStore _store = new();
    private readonly StoreUpkeep _upkeep;

    public StoreUpkeepTests()
        : base("akka.scheduler.implementation = \"Akka.TestKit.TestScheduler, Akka.TestKit\"") =>
        _upkeep = new StoreUpkeep(_store, new StoreTurns(TestActor, Sys.Scheduler, RunAtOnce), scrubPause: TimeSpan.FromDays(1));

    [Theory]
    [InlineData(250, 0)]
    [InlineData(251, 1)]
    public void Space_is_reclaimed_once_the_deleted_rows_exceed_a_quarter_of_the_others(long deleted, int reclaims)
    {
        _upkeep.OnCommitted(new StoreCommit { RowBytes = 1000, DeletedBytes = deleted }, reclaimed: 0);

        Assert.Equal(reclaims, _store.Reclaims);
    }

    [Fact]
    public void Reclaiming_waits_for_a_backup_that_reads_the_deleted_rows_and_then_needs_no_further_commit()
    {
        _store.HasOldViews = true;
        _upkeep.OnCommitted(new StoreCommit { RowBytes = 1000, DeletedBytes = 9000 }, reclaimed: 0);
        TakeTurnAfterASecond();
        Assert.Equal((0, 0), (_store.Reclaims, _upkeep.Reclaimed));

        _store.HasOldViews = false;
        TakeTurnAfterASecond();
        ExpectMsg<StoreTurn>().Run();

        Assert.Equal((1, 9000), (_store.Reclaims, _upkeep.Reclaimed));
    }

    private static void RunAtOnce(Action work, Action<Exception?> then)
    {
        work();
        then(null);
    }

    private void TakeTurnAfterASecond()
    {
        ((TestScheduler)Sys.Scheduler).Advance(TimeSpan.FromSeconds(1));
        ExpectMsg<StoreTurn>().Run();
    }

    private sealed class CountingStore : IOrderedStore
    {
        public long Id => 1;

        public bool HasOldViews { get; set; }

        public int Reclaims { get; private set; }

        public void Reclaim() => Reclaims++;

        public byte[]? Get(byte[] key) => throw new NotSupportedException();

        public StorePage Scan(StoreScan scan) => throw new NotSupportedException();

        public IStoreView OpenView() => throw new NotSupportedException();

        public void Commit(IEnumerable<StoreChange> changes) => throw new NotSupportedException();

        public void MarkDamaged(string why) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
