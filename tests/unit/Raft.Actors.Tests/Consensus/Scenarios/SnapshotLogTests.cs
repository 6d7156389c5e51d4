using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>What a snapshot writes of the log, and the log that recovery finds (Raft §7, hazard 30).</summary>
public sealed class SnapshotLogTests : RaftScenario
{
    private const string KeepOne = "raft.snapshot-keep-entries = 1\nraft.snapshot-chunk-bytes = 16";

    [Fact]
    public void Entries_that_come_while_a_snapshot_is_saved_are_written_once()
    {
        FollowerOf(Terms(1, 1), commit: 2);
        BeginSnapshot();
        N2.Appends(term: 1, previous: (2, 1), [Entry(3, 1), Entry(4, 1)]);

        DiskCatchesUp();
        DeletionIsDue();

        Assert.Equal([2L, 3L, 4L], Written());
        Assert.Empty(Assert.Single(Disk.Events.OfType<SnapshotSaved>()).Entries);
        CrashAndRestart();
        Assert.Equal([2L, 3L, 4L], Log.Select(entry => entry.Index.Value));
    }

    [Fact]
    public void A_snapshot_keeps_none_of_the_entries_that_the_state_machine_wants_replaced()
    {
        Store(Terms(1, 1, 1), term: 1, votedFor: null, members: 1);
        Start(members: 1, settings: "raft.snapshot-keep-entries = 100");
        Advance(ElectionTimeout);
        var machine = CreateTestProbe();

        Tell(new ReplaceEntries(new LogIndex(2)), machine.Ref);

        machine.ExpectMsg<SnapshotTaken>();
        Assert.Equal(new LogIndex(3), Status().FirstLogIndex);
    }

    [Fact]
    public void Entries_that_came_before_its_first_part_are_written_again_in_parts()
    {
        FollowerOf(Terms(1, 1, 1, 1), commit: 2);

        BeginSnapshot();
        DiskCatchesUp();
        DeletionIsDue();

        Assert.All(Disk.Events.OfType<SnapshotEntriesSaved>(), part => Assert.Single(part.Entries));
        Assert.Equal([2L, 3L, 4L], Written());
    }

    [Fact]
    public void Entries_that_are_removed_while_a_snapshot_is_saved_stay_removed()
    {
        FollowerOf(Terms(1, 1, 1, 1), commit: 2);
        BeginSnapshot();
        N3.Appends(term: 2, previous: (2, 1), [Entry(3, 2)]);
        DiskCatchesUp();
        DeletionIsDue();

        CrashAndRestart();

        Assert.Equal([1L, 2L], LogTerms());
        Assert.Equal(2, Status().SnapshotIndex.Value);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(9)]
    public void A_crash_after_any_write_leaves_the_log_as_it_was_on_disk(int writes)
    {
        FollowerOf(Terms(1, 1, 1), commit: 2);
        BeginSnapshot();
        var last = 3;
        for (var i = 0; i < writes; i++)
        {
            N2.Appends(term: 1, previous: (last, 1), [Entry(++last, 1)]);
            DiskDoesOneWrite();
        }

        var durable = Status().DurableIndex.Value;
        CrashAndRestart();

        Assert.Equal(Math.Max(3, last - 1), durable);
        Assert.Equal(durable, Status().LastLogIndex.Value);
        var entries = Log;
        Assert.Equal(Enumerable.Range((int)entries[0].Index.Value, entries.Count), entries.Select(e => (int)e.Index.Value));
        Assert.InRange(entries[0].Index.Value, 1, 2);
    }

    [Fact]
    public void A_snapshot_of_an_earlier_version_which_has_the_whole_log_in_its_last_event_is_read()
    {
        FollowerOf(Terms(1, 1, 2, 2), commit: 3);
        BeginSnapshot();
        DiskCatchesUp();
        DeletionIsDue();
        var (log, events) = (Log, Disk.Events);
        Crash();
        for (var i = 0; i < events.Count; i++)
        {
            var sequenceNr = Disk.Highest - events.Count + 1 + i;
            if (events[i] is SnapshotEntriesSaved) Disk.Overwrite(sequenceNr, new TermStarted(new Term(2), null));
            if (events[i] is SnapshotSaved saved) Disk.Overwrite(sequenceNr, saved with { Kept = null, Entries = log });
        }

        Advance(RestartPause);

        Assert.Equal(log, Log);
        Assert.Equal((3, 3, 4), (
            Status().SnapshotIndex.Value, Status().LastApplied.Value, Status().LastLogIndex.Value));
    }

    private void FollowerOf(LogEntry[] log, long commit)
    {
        Node(log, settings: KeepOne);
        N2.Heartbeats(log[^1].Term.Value, (log[^1].Index.Value, log[^1].Term.Value), commit);
        Settle();
        N2.TakeAll();
    }

    private void BeginSnapshot()
    {
        Disk.Hold();
        N3.Sends(TakeSnapshot.Instance);
        Settle();
    }

    private IEnumerable<long> Written() => Disk.Events.SelectMany(Entries).Select(entry => entry.Index.Value).Order();

    private static IReadOnlyList<LogEntry> Entries(RaftEvent e) => e switch
    {
        EntriesAppended appended => appended.Entries,
        SnapshotEntriesSaved kept => kept.Entries,
        SnapshotSaved saved => saved.Entries,
        _ => [],
    };
}
