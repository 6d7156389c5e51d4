using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Tests.Log;
using Xunit;

namespace Raft.Actors.Tests.Storage;

/// <summary>A snapshot of the node's own state, from the state machine to the journal.</summary>
public sealed class SnapshotSavingTests
{
    private static readonly LogPoint Last = new(new LogIndex(10), new Term(2), TimeSpan.Zero);

    private readonly SnapshotSaving _saving = new(Last, capture: 1, began: null);

    [Fact]
    public void It_is_saved_in_parts_of_a_limited_size_while_it_is_written()
    {
        Assert.False(_saving.HasPart);
        _saving.Add(TextMachine.Bytes("abc"), isLast: false);
        _saving.Add(TextMachine.Bytes("d"), isLast: false);
        _saving.Begin(lastSequenceNr: 7, Last, kept: []);

        Assert.Equal([(0, "ab"), (2, "c"), (3, "d")], Enumerable.Range(0, 3).Select(_ => NextPart()));
        Assert.Equal((false, false), (_saving.HasPart, _saving.IsDrained));

        _saving.Add(TextMachine.Bytes("e"), isLast: true);
        Assert.Equal((4, "e"), NextPart());
        Assert.Equal((true, 5, 7), (_saving.IsDrained, _saving.Length, _saving.ReplacedTo));
    }

    [Fact]
    public void The_state_machine_writes_some_parts_ahead_one_after_the_other()
    {
        Assert.False(_saving.TryAsk(maxAhead: 5));
        _saving.Add(TextMachine.Bytes("abc"), isLast: false);
        Assert.True(_saving.TryAsk(maxAhead: 5));
        Assert.False(_saving.TryAsk(maxAhead: 5));

        _saving.Add(TextMachine.Bytes("de"), isLast: false);
        Assert.False(_saving.TryAsk(maxAhead: 5));
        NextPart();
        Assert.True(_saving.TryAsk(maxAhead: 5));

        _saving.Add(default, isLast: true);
        NextPart();
        Assert.False(_saving.TryAsk(maxAhead: 5));
    }

    [Theory]
    [InlineData(2, 1000, new[] { 2, 1 })]
    [InlineData(9, 100, new[] { 2, 1 })]
    [InlineData(9, 1, new[] { 1, 1, 1 })]
    [InlineData(9, 1000, new[] { 3 })]
    public void The_entries_that_it_keeps_follow_in_parts_of_a_limited_size(int maxEntries, int maxBytes, int[] counts)
    {
        _saving.Add(TextMachine.Bytes("a"), isLast: true);
        var kept = Logs.Entries(after: 9, 2, 2, 2);
        _saving.Begin(lastSequenceNr: 7, new LogPoint(new LogIndex(9), new Term(2), TimeSpan.Zero), kept);
        Assert.IsType<SnapshotPartSaved>(_saving.NextPart(maxBytes, maxEntries));

        var parts = new List<SnapshotEntriesSaved>();
        while (!_saving.IsDrained) parts.Add(Assert.IsType<SnapshotEntriesSaved>(_saving.NextPart(maxBytes, maxEntries)));

        Assert.Equal(counts, parts.Select(part => part.Entries.Count));
        Assert.Equal(kept, parts.SelectMany(part => part.Entries));
        Assert.Equal(1 + kept.Sum(entry => entry.EncodedBytes), _saving.Passed);
    }

    [Fact]
    public void Every_second_write_of_the_log_goes_without_a_part_and_the_next_one_makes_up_for_it()
    {
        Assert.Null(_saving.Share(10));
        Assert.Equal(30, _saving.Share(20));
        Assert.Null(_saving.Share(30));

        // A write without entries delays nobody.
        Assert.Equal(30, _saving.Share(0));
        Assert.Equal(0, _saving.Share(0));
    }

    private (long, string) NextPart()
    {
        var part = Assert.IsType<SnapshotPartSaved>(_saving.NextPart(maxBytes: 2, maxEntries: 10));
        return (part.Offset, TextMachine.Text(part.Bytes));
    }
}
