using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Actors.Tests.Log;
using Raft.Actors.Tests.Serialization;
using Xunit;

namespace Raft.Actors.Tests.Storage;

public sealed class EntryPositionsTests
{
    private readonly EntryPositions _positions = new();

    [Fact]
    public void An_entry_is_in_one_of_the_events_after_the_last_mark()
    {
        for (var i = 1; i <= 200; i++) _positions.Add(Appended(i), sequenceNr: 10 + i);

        for (var i = 1; i <= 200; i++)
            Assert.InRange(10 + i - _positions.Find(new LogIndex(i))!.Value, 0, EntryPositions.MaxEvents - 1);
        Assert.Null(_positions.Find(LogIndex.Zero));
    }

    [Fact]
    public void Entries_that_replace_removed_ones_are_found_in_their_own_events()
    {
        for (var i = 1; i <= 5; i++) _positions.Add(Appended(i), sequenceNr: i);
        _positions.Add(new LogTruncated(new LogIndex(4)), sequenceNr: 6);
        _positions.Add(Appended(4), sequenceNr: 7);

        Assert.Equal(1, _positions.Find(new LogIndex(3)));
        Assert.Equal(7, _positions.Find(new LogIndex(4)));
    }

    /// <summary>Entries 1 to 3 came before the snapshot, which keeps 2 and 3; 4 came while it was written.</summary>
    [Fact]
    public void After_a_snapshot_entries_are_found_where_it_wrote_them_again_or_in_the_events_since()
    {
        for (var i = 1; i <= 3; i++) _positions.Add(Appended(i), sequenceNr: i);
        _positions.Add(new SnapshotPartSaved(new LogIndex(3), 0, new byte[1]), sequenceNr: 4);
        _positions.Add(Appended(4), sequenceNr: 5);
        _positions.Add(new SnapshotEntriesSaved(new LogIndex(3), Logs.Entries(after: 1, 1, 1)), sequenceNr: 6);
        _positions.OnDurable(6);
        Assert.Equal([1L, 1L, 5L], Positions());

        _positions.Add(Samples.Events.OfType<SnapshotSaved>().First() with { Entries = [] }, sequenceNr: 7);
        Assert.Equal([1L, 1L, 5L], Positions());

        _positions.OnDurable(7);
        _positions.OnDeleted(3);
        Assert.Equal([6L, 6L, 5L], Positions());

        IEnumerable<long> Positions() => Enumerable.Range(2, 3).Select(i => _positions.Find(new LogIndex(i))!.Value);
    }

    /// <summary>A snapshot keeps the log as it was when it began.</summary>
    [Fact]
    public void Entries_that_were_replaced_while_a_snapshot_was_written_are_not_found_in_what_it_keeps()
    {
        for (var i = 1; i <= 3; i++) _positions.Add(Appended(i), sequenceNr: i);
        _positions.Add(new SnapshotPartSaved(new LogIndex(1), 0, new byte[1]), sequenceNr: 4);
        _positions.Add(new LogTruncated(new LogIndex(3)), sequenceNr: 5);
        _positions.Add(Appended(3), sequenceNr: 6);
        _positions.Add(new SnapshotEntriesSaved(new LogIndex(1), Logs.Entries(after: 1, 1)), sequenceNr: 7);
        _positions.Add(new SnapshotEntriesSaved(new LogIndex(1), Logs.Entries(after: 2, 1)), sequenceNr: 8);
        _positions.Add(Samples.Events.OfType<SnapshotSaved>().First() with { Entries = [] }, sequenceNr: 9);
        _positions.OnDurable(9);
        _positions.OnDeleted(3);

        Assert.Equal((7, 6), (_positions.Find(new LogIndex(2)), _positions.Find(new LogIndex(3))));
    }

    [Fact]
    public void An_entry_is_not_looked_for_in_events_that_were_deleted()
    {
        _positions.Add(Appended(1), sequenceNr: 1);
        _positions.Add(new SnapshotPartSaved(new LogIndex(1), 0, new byte[1]), sequenceNr: 2);
        _positions.Add(Appended(2), sequenceNr: 3);
        Assert.Equal(1, _positions.Find(new LogIndex(1)));

        _positions.OnDeleted(1);

        Assert.Equal((null, 3), (_positions.Find(new LogIndex(1)), _positions.Find(new LogIndex(2))));
    }

    private static EntriesAppended Appended(long index) => new(Logs.Entries(after: index - 1, 1));
}
