using Raft.Actors.Applying;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Snapshots;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;
using Raft.Actors.Telemetry;
using Raft.Actors.Tests.Configuration;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Tests.Log;
using Xunit;

namespace Raft.Actors.Tests.Nodes;

public sealed class NodeSnapshotsTests
{
    private static readonly RaftSettings Settings = TestSettings.With("""
        raft { snapshot-after-bytes = 1000, snapshot-chunk-bytes = 2, snapshot-retry-pause = 30s }
        """);

    private readonly SnapshotTurns _turns = new();
    private int _asked;
    private readonly RecordingRef _ann = new("ann");
    private readonly RecordingRef _bob = new("bob");
    private readonly NodeSnapshots _snapshots;

    public NodeSnapshotsTests() => _snapshots = new NodeSnapshots(
        Settings,
        new NodeTelemetry(new GroupId("default"), new NodeId("n1"), new StandingClock()),
        () => _asked++,
        new SnapshotTurn(_turns, new RecordingRef("node"), new FixedRandom(0)),
        new RecordingRef("node"),
        new ReplicaStore(Settings, state: null!, folder: null, Akka.Event.NoLogger.Instance));

    [Fact]
    public void One_snapshot_is_taken_for_all_requests_meanwhile()
    {
        Ask(_ann, commitIndex: 7);
        Ask(_bob, commitIndex: 7);
        Assert.Equal(1, _asked);

        Capture(last: 7, "abc");
        Assert.Empty(_ann.Received);

        _snapshots.OnSaved(_snapshots.OnPartsSaved(Point(7)), began: null);
        _snapshots.AnswerRequesters();
        Assert.Equal([new SnapshotTaken(Settings.NodeId, new LogIndex(7), 3)], _ann.Received);
        Assert.Equal(_ann.Received, _bob.Received);
    }

    [Fact]
    public void A_request_after_a_write_is_not_answered_with_a_snapshot_that_began_before_it()
    {
        Ask(_ann, commitIndex: 7);
        Capture(last: 7, "abc");
        Ask(_bob, commitIndex: 8);

        _snapshots.OnSaved(_snapshots.OnPartsSaved(Point(7)), began: null);
        _snapshots.AnswerRequesters();
        Assert.Empty(_bob.Received);
        Assert.Equal(2, _asked);

        Capture(last: 8, "abcd");
        _snapshots.OnSaved(_snapshots.OnPartsSaved(Point(8)), began: null);
        _snapshots.AnswerRequesters();
        Assert.Equal([new SnapshotTaken(Settings.NodeId, new LogIndex(7), 3)], _ann.Received);
        Assert.Equal([new SnapshotTaken(Settings.NodeId, new LogIndex(8), 4)], _bob.Received);
    }

    [Fact]
    public void A_request_is_answered_at_once_if_the_newest_snapshot_has_all_committed_entries()
    {
        _snapshots.OnRecovered(Stored(last: 7, "abc"), bytesSince: 0);
        Ask(_ann, commitIndex: 7);

        Assert.Single(_ann.Received);
        Assert.Equal(0, _asked);
    }

    /// <summary>After this answer, an operator takes the store away.</summary>
    [Fact]
    public void A_request_waits_until_a_state_that_moves_out_of_its_store_is_in_the_journal()
    {
        _snapshots.OnRecovered(Stored(last: 7, "id") with { Store = 5 }, bytesSince: 0);
        _snapshots.Request(TimeSpan.Zero);

        Ask(_ann, commitIndex: 7);
        Assert.Empty(_ann.Received);

        Assert.True(Capture(last: 7, "abc"));
        _snapshots.OnSaved(_snapshots.OnPartsSaved(Point(7)), began: null);
        _snapshots.AnswerRequesters();
        Assert.Equal([new SnapshotTaken(Settings.NodeId, new LogIndex(7), 3)], _ann.Received);
    }

    [Fact]
    public void A_snapshot_is_due_when_as_much_was_committed_as_the_settings_say_or_as_the_last_one_takes()
    {
        var entries = Logs.Entries(after: 0, 1, 1, 1);
        var bytes = entries.Sum(e => e.EncodedBytes);
        for (var sum = bytes; sum < 1000; sum += bytes)
            _snapshots.OnCommitted(entries, isLeader: false, TimeSpan.Zero, waits: false);
        Assert.Equal(0, _asked);

        _snapshots.OnCommitted(entries, isLeader: false, TimeSpan.Zero, waits: false);
        Assert.Equal(1, _asked);
    }

    [Fact]
    public void A_state_machine_that_failed_is_not_retried_before_a_pause_and_waiting_requests_are_refused()
    {
        Ask(_ann, commitIndex: 7);
        _snapshots.OnFailed(new SnapshotFailed("it broke"), TimeSpan.Zero);
        Assert.IsType<SnapshotRefused>(Assert.Single(_ann.Received));

        Ask(_bob, commitIndex: 7, now: 29);
        Assert.Contains("1 s", Assert.IsType<SnapshotRefused>(Assert.Single(_bob.Received)).Reason, StringComparison.Ordinal);
        Assert.Equal(1, _asked);

        Ask(_bob, commitIndex: 7, now: 30);
        Assert.Equal(2, _asked);
    }

    [Fact]
    public void A_leaders_snapshot_takes_the_place_of_the_nodes_own()
    {
        Capture(last: 7, "abc");
        Receive(last: 9);

        Assert.Null(_snapshots.Saving);
        Assert.False(Capture(last: 8, "abc"));
    }

    [Fact]
    public void When_a_leaders_snapshot_is_given_up_those_who_wait_get_one_of_the_nodes_own()
    {
        Receive(last: 9);
        Ask(_ann, commitIndex: 9);
        Assert.Equal(0, _asked);

        _snapshots.GiveUpReception();
        Assert.Null(_snapshots.Reception);
        Assert.Equal(1, _asked);
    }

    [Fact]
    public void Entries_that_are_committed_show_that_the_leader_sends_no_snapshot_any_more()
    {
        Receive(last: 9);

        _snapshots.OnCommitted(Logs.Entries(after: 0, 1), isLeader: false, TimeSpan.Zero, waits: false);

        Assert.Null(_snapshots.Reception);
    }

    [Fact]
    public void A_snapshot_that_is_no_newer_than_the_one_on_disk_is_not_saved()
    {
        _snapshots.OnRecovered(Stored(last: 7, "abc"), bytesSince: 0);

        Assert.False(Capture(last: 7, "abc"));
        Assert.True(Capture(last: 8, "abc"));
    }

    [Fact]
    public void A_leader_lets_its_followers_go_first()
    {
        var entries = Logs.Entries(after: 0, 1, 1, 1);
        for (var sum = 0; sum < 1000; sum += entries.Sum(e => e.EncodedBytes))
            _snapshots.OnCommitted(entries, isLeader: true, TimeSpan.Zero, waits: false);
        Assert.Equal(0, _asked);

        _snapshots.OnCommitted(entries, isLeader: false, TimeSpan.Zero, waits: false);
        Assert.Equal(1, _asked);
    }

    [Fact]
    public void Nodes_of_one_process_take_turns()
    {
        Assert.True(_turns.TryBegin(_bob));
        Ask(_ann, commitIndex: 7);
        Assert.Equal(0, _asked);

        _turns.End(_bob);
        _snapshots.OnTurn();
        Assert.Equal(1, _asked);
        Assert.False(_turns.TryBegin(_bob));
    }

    [Fact]
    public void A_node_that_receives_the_leaders_snapshot_while_it_waits_for_its_turn_takes_later_ones()
    {
        Assert.True(_turns.TryBegin(_bob));
        Ask(_ann, commitIndex: 7);
        Receive(last: 20);
        _snapshots.OnSaved(Stored(20, "abc"), began: null);
        _turns.End(_bob);

        Assert.False(_snapshots.IsTaking);
        Ask(_ann, commitIndex: 21);
        Assert.Equal(1, _asked);
    }

    [Fact]
    public void A_node_that_waits_for_its_turn_while_the_leaders_snapshot_reaches_the_disk_takes_later_ones()
    {
        Assert.True(_turns.TryBegin(_bob));
        Receive(last: 20);
        _snapshots.GiveUpReception();
        Ask(_ann, commitIndex: 21);
        _snapshots.OnSaved(Stored(20, "abc"), began: null);
        _turns.End(_bob);

        Ask(_ann, commitIndex: 22);
        Assert.Equal(1, _asked);
    }

    [Fact]
    public void A_turn_that_a_node_has_passed_on_starts_no_snapshot()
    {
        Assert.True(_turns.TryBegin(_bob));
        Ask(_ann, commitIndex: 7);
        _turns.End(_bob);
        Receive(last: 20);

        _snapshots.OnTurn();

        Assert.Equal(0, _asked);
    }

    private static LogPoint Point(long index) => new(new LogIndex(index), new Term(1), TimeSpan.Zero);

    private static StoredSnapshot Stored(long last, string text)
    {
        var parts = new SnapshotParts(new LogIndex(last));
        parts.Add(new SnapshotPartSaved(parts.Index, 0, TextMachine.Bytes(text)), sequenceNr: 1);
        return new StoredSnapshot(Point(last), parts);
    }

    private void Receive(long last) => _snapshots.Receive(
        new InstallSnapshot(
            new ClusterId("c"), new NodeId("n2"), new Term(1), Point(last), length: 3, offset: 0, default, part: 1, round: 1),
        lastSequenceNr: 1);

    private void Ask(RecordingRef asker, long commitIndex, int now = 0) =>
        _snapshots.OnTakeSnapshot(asker, new LogIndex(commitIndex), TimeSpan.FromSeconds(now), dropsEntries: true);

    /// <summary>The state machine captures its state and writes it in one part, which goes to the journal.</summary>
    /// <returns>Whether it is saved.</returns>
    private bool Capture(long last, string text)
    {
        if (!_snapshots.OnCaptured(new LogIndex(last), inStore: 0)) return false;
        _snapshots.Save(Point(last), capture: last, inStore: 0);
        _snapshots.Saving!.Add(TextMachine.Bytes(text), isLast: true);
        _snapshots.OnWriteBegins([_snapshots.Saving.NextPart(maxBytes: 100, maxEntries: 1)], firstSequenceNr: 1);
        return true;
    }
}
