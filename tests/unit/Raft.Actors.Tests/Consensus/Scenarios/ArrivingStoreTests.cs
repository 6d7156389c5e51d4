using Raft.Actors.GroupStates;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Stores;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Tests.StateMachines;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>When a follower lets a snapshot begin to arrive in a new state store (docs/design/state-store.md).</summary>
public sealed class ArrivingStoreTests : RaftScenario
{
    private const string AllSizes = "raft.state-store-after-bytes = 64";

    private readonly FakeStore _store = new();

    private protected override IStoreFolder Stores => _store;

    [Fact]
    public void A_follower_without_room_for_a_snapshot_keeps_its_state_and_takes_the_snapshot_when_it_has_room()
    {
        Node(term: 2, settings: AllSizes);
        var snapshot = Snapshot(N2, term: 2, last: 5);
        var plenty = _store.Space;
        _store.Space = plenty with { Free = snapshot.Length };

        N2.Sends(snapshot);

        N2.ExpectsNothing();
        Assert.Contains("its disk has no room for it", Status().SnapshotProblem, StringComparison.Ordinal);
        Assert.Equal("0 rows", StaleRead());
        _store.Space = plenty;
        N2.Sends(snapshot);
        HasInstalled(last: 5);
    }

    /// <summary>The checkpoint is on its way to the journal, so after a restart the node would have that snapshot.</summary>
    [Fact]
    public void A_snapshot_that_has_arrived_whole_is_installed_although_the_next_leader_offers_another()
    {
        Node(term: 2, settings: AllSizes);
        Disk.Hold();
        N2.Sends(Snapshot(N2, term: 2, last: 5));
        Settle();

        N3.Sends(Snapshot(N3, term: 3, last: 9, bytes: 10));
        DiskCatchesUp();

        HasInstalled(last: 5);
        N3.ExpectsNothing();
    }

    private protected override IStateMachine Wrap(TextMachine machine) => new RowsMachine(count: 0);

    /// <summary>Returns the first part of a snapshot that has a row for each entry.</summary>
    private static InstallSnapshot Snapshot(Peer leader, long term, int last, int bytes = int.MaxValue)
    {
        var state = WholeSnapshot.Of(new SessionTable(_ => default), new RowsMachine(last));
        var point = new LogPoint(new LogIndex(last), new Term(2), TimeSpan.Zero);
        var data = state[..Math.Min(bytes, state.Length)];
        return new InstallSnapshot(Cluster, leader.Id, new Term(term), point, state.Length, 0, data, part: 1, round: 0);
    }

    private void HasInstalled(int last)
    {
        // The commit of the store passes the state machine twice.
        Settle();
        var status = Status();
        Assert.Equal(last, status.SnapshotIndex.Value);
        Assert.Null(status.SnapshotProblem);
        Assert.Equal($"{last} rows", StaleRead());
    }

    private string StaleRead()
    {
        N4.Sends(new ClientQuery([new Query(1, default)], ReadConsistency.Stale));
        return TextMachine.Text(Assert.IsType<QueryAnswered>(Assert.Single(N4.Expects<ClientReplies>().Replies)).Result);
    }
}
