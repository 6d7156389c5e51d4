using Akka.Actor;
using Akka.TestKit;
using Raft.Actors.Execution;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.StateMachines;

/// <summary>A committer with plenty of memory, whose node is the test.</summary>
public sealed class StoreCommitterTests : PatientTestKit
{
    private const int LongTail = FakeStore.LongTail;

    private readonly IActorRef _machine;

    public StoreCommitterTests()
        : base("akka.scheduler.implementation = \"Akka.TestKit.TestScheduler, Akka.TestKit\"")
    {
        IgnoreMessages(message => message is StoreRoomMeasured);
        _machine = NewMachine(mostlyAppends: false);
    }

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

    [Fact]
    public void Rows_that_are_only_appended_do_not_pile_up_in_memory_meanwhile()
    {
        var journal = NewMachine(mostlyAppends: true);
        journal.Tell(LongTail);
        ExpectCommitOf(1);

        journal.Tell(LongTail);

        ExpectCommitOf(2);
    }

    private TestActorRef<Machine> NewMachine(bool mostlyAppends) =>
        ActorOfAsTestActorRef<Machine>(Props.Create<Machine>(mostlyAppends), TestActor);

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
        wanted.Answer(new CommitConsent(new ClusterId("c"), EntryHashes: [7]));
        var record = ExpectMsg<StoreCommitted>().Record;
        Assert.Equal((index, 7UL), (record.Index, record.EntryHashes.Single()));
    }

    /// <summary>Applies an entry for each number, which adds a row of that size.</summary>
    private sealed class Machine : ReceiveActor
    {
        public Machine(bool mostlyAppends)
        {
            var (tables, index) = (new StateTables(), 0L);
            var rows = tables.Add(1, new RowFormat<int>(static (_, _, _) => { }, static _ => 0, static size => size));
            var state = new StoredState(tables, rows.Capture, _ => { }, _ => { }) { MostlyAppends = mostlyAppends };
            var committer = new StoreCommitter(state, new StoreSetup(new FakeStore(), FirstId: 1, AfterBytes: 1), Context)
            {
                Sessions = _ => new SessionsState(TimeSpan.Zero, SessionLimits.Default, [], []),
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
}
