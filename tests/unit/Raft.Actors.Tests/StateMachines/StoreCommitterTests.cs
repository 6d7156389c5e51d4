using Akka.Actor;
using Akka.TestKit;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines;
using Raft.Actors.Stores;
using Raft.Actors.Tables;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.StateMachines;

/// <summary>A committer with plenty of memory, whose node is the test.</summary>
public sealed class StoreCommitterTests : PatientTestKit
{
    private const int LongTail = 10_000;

    private readonly IActorRef _machine;

    public StoreCommitterTests()
        : base("akka.scheduler.implementation = \"Akka.TestKit.TestScheduler, Akka.TestKit\"") =>
        _machine = ActorOfAsTestActorRef<Machine>(Props.Create<Machine>(), TestActor);

    [Fact]
    public void Changes_are_committed_as_soon_as_a_start_would_take_long_to_apply_them()
    {
        _machine.Tell(LongTail / 2);
        ExpectNoCommit();

        _machine.Tell(LongTail / 2);
        ExpectCommitOf(2);
    }

    [Fact]
    public void More_of_them_wait_until_the_last_commit_is_five_seconds_old_and_then_need_no_further_command()
    {
        _machine.Tell(LongTail);
        ExpectCommitOf(1);
        _machine.Tell(LongTail);
        Advance(seconds: 4);
        ExpectNoCommit();

        Advance(seconds: 1);
        ExpectCommitOf(2);
    }

    private void Advance(int seconds) => ((TestScheduler)Sys.Scheduler).Advance(TimeSpan.FromSeconds(seconds));

    /// <summary>The machine runs on the test's thread, so whatever it has sent comes before the mark.</summary>
    private void ExpectNoCommit()
    {
        TestActor.Tell("mark");
        ExpectMsg("mark");
    }

    private void ExpectCommitOf(long index)
    {
        TestActor.Tell("mark");
        var wanted = ExpectMsg<CommitWanted>();
        ExpectMsg("mark");
        wanted.Answer(true);
        Assert.Equal(index, ExpectMsg<StoreCommitted>().Record.Index);
    }

    /// <summary>Applies an entry for each number, which adds a row of that size.</summary>
    private sealed class Machine : ReceiveActor
    {
        public Machine()
        {
            var (tables, index) = (new StateTables(), 0L);
            var rows = tables.Add(1, new RowFormat<int>(static (_, _, _) => { }, static _ => 0, static size => size));
            var state = new StoredState(tables, rows.Capture, _ => { }, _ => { });
            var committer = new StoreCommitter(state, new StoreSetup(new Folder(), FirstId: 1, AfterBytes: 1), Context)
            {
                Sessions = () => new SessionsState(TimeSpan.Zero, SessionLimits.Default, [], []),
                Ended = () => { },
            };
            Receive<StoreTurn>(turn => turn.Run());
            Receive<int>(size =>
            {
                rows.Set(RowKey.Of(++index), size);
                committer.OnApplied(new LogPoint(new LogIndex(index), new Term(1), TimeSpan.Zero));
            });
        }
    }

    /// <summary>A folder, and its one store, which drops what it gets.</summary>
    private sealed class Folder : IStoreFolder, IOrderedStore, IStoreView
    {
        public bool IsDurable => true;

        public string? WhyUnusable => null;

        public long BufferBytes => long.MaxValue;

        public long TailBytes => LongTail;

        public (long Total, long Free) Space => (long.MaxValue, long.MaxValue);

        public DiskBudget.Share Budget { get; } = new(new DiskBudget());

        public TimeSpan ScrubPause => TimeSpan.FromDays(1);

        public long Id => 1;

        public bool HasOldViews => false;

        public IDisposable Join() => this;

        public IOrderedStore Create(long id) => this;

        public IOrderedStore? Open(long id) => null;

        public bool DeleteAllBut(params IReadOnlyCollection<long> ids) => true;

        public void Run(Action work, Action<Exception?> then)
        {
            work();
            then(null);
        }

        public IStoreView OpenView() => this;

        public byte[]? Get(byte[] key) => null;

        public StorePage Scan(StoreScan scan) => new([], Rest: null);

        public void Commit(IEnumerable<StoreChange> changes)
        {
        }

        public void Reclaim() => throw new NotSupportedException();

        public void MarkDamaged(string why) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
