using Akka.Event;
using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Stores;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Tests.StateMachines;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>How a state that is in a store reaches a backup or another node (docs/design/state-store.md).</summary>
public sealed class StoreSnapshotTests : RaftScenario
{
    private readonly FakeStore _store = new();

    private protected override IStoreFolder Stores => _store;

    [Fact]
    public void A_node_whose_store_can_not_be_read_sends_no_part_and_stops_with_that_reason()
    {
        HasCheckpoint();
        _store.WorkFailure = new IOException("The disk is gone.");
        Sys.EventStream.Subscribe(TestActor, typeof(Error));

        N3.Sends(new ReadSnapshot(LogIndex.Zero, Offset: 0));

        Assert.Same(_store.WorkFailure, Assert.IsType<StateLostException>(ExpectMsg<Error>().Cause).InnerException);
        NodeStops();
        N3.ExpectsNothing();
    }

    [Fact]
    public void A_store_that_is_closed_during_a_backup_ends_that_reading_but_not_the_node()
    {
        HasCheckpoint();
        _store.WorkFailure = new ObjectDisposedException("store");

        N3.Sends(new ReadSnapshot(LogIndex.Zero, Offset: 0));

        N3.ExpectsNothing();
        _store.WorkFailure = null;
        N3.Sends(new ReadSnapshot(LogIndex.Zero, Offset: 0));
        Assert.Equal(2, N3.Expects<SnapshotBytes>().Last.Index.Value);
    }

    [Fact]
    public void A_node_lends_no_snapshot_that_is_older_than_the_borrower_needs()
    {
        Node(Terms(1, 1));
        var committed = new LogPoint(new LogIndex(2), new Term(1), default);
        var request = new RequestState(Cluster, N2.Id, new Term(1), Start: default, committed, committed.Index);

        N2.Sends(request);
        N2.ExpectsNothing();
        Settle();
        N2.Sends(request);

        Assert.Equal(2, N2.Expects<StateLent>().Part.Last.Index.Value);
    }

    [Fact]
    public void A_node_that_has_its_state_takes_none_from_a_lender()
    {
        Node(term: 1);

        Lends(N2, rows: 5, ..);

        N2.ExpectsNothing();
        Assert.Equal(0, Status().SnapshotIndex.Value);
    }

    [Fact]
    public void A_node_without_a_state_takes_the_parts_of_its_first_lender_only()
    {
        HasCheckpoint();
        CrashAndRestart();

        Lends(N2, rows: 5, ..10);
        Lends(N3, rows: 7, ..10);
        Lends(N2, rows: 5, 10..20);

        Assert.Equal([10, 20], N2.TakeAll().OfType<SnapshotReceived>().Select(received => received.Offset));
        Assert.Empty(N3.TakeAll().OfType<SnapshotReceived>());
    }

    private protected override IStateMachine Wrap(TextMachine machine) => new RowsMachine(count: 0);

    private void HasCheckpoint()
    {
        Node(term: 1, settings: "raft.state-store-after-bytes = 64");
        N2.Appends(term: 1, previous: (0, 0), Terms(1, 1), commit: 2);
        N2.ExpectsAccepted(match: 2);
        N3.Sends(TakeSnapshot.Instance);

        // The commit of the store passes the state machine twice.
        Settle();
        Assert.Equal(2, N3.Expects<SnapshotTaken>().Index.Value);
    }

    private void Lends(Peer lender, int rows, Range bytes)
    {
        var state = WholeSnapshot.Of(new SessionTable(_ => default), new RowsMachine(rows));
        var (term, offset) = (new Term(1), bytes.Start.Value);
        var last = new LogPoint(new LogIndex(rows), term, TimeSpan.Zero);
        var part = new InstallSnapshot(Cluster, lender.Id, term, last, state.Length, offset, state[bytes], offset + 1, round: 0);
        lender.Sends(new StateLent(term, part));
        Settle();
    }
}
