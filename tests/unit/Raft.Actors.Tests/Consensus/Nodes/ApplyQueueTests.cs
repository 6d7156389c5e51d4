using Akka.Actor;
using Raft.Actors.Applying;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Log;
using Xunit;

namespace Raft.Actors.Tests.Nodes;

/// <summary>What the state machine gets, and when it lags (docs/design/node.md).</summary>
public sealed class ApplyQueueTests
{
    private const int MaxEntries = 2;
    private const int Room = MaxEntries * ApplyQueue.MaxBatches;

    /// <summary>The encoded size of an entry of <see cref="Logs"/> with an index of one digit.</summary>
    private static readonly int EntryBytes = Logs.Entry(1, 1).EncodedBytes;

    private readonly ApplyQueue _queue = new(MaxEntries, maxBytes: 1000, maxUnappliedBytes: 10 * EntryBytes);

    [Fact]
    public void Entries_within_the_limits_are_passed_on_as_they_are()
    {
        var apply = Committed(after: 0, count: 2);

        _queue.Add(apply);

        Assert.Same(apply, _queue.Next());
        Assert.Null(_queue.Next());
    }

    [Fact]
    public void More_entries_are_passed_on_in_batches_with_the_clients_that_wait_for_them()
    {
        _queue.Add(Committed(after: 0, count: 5, waiting: [1, 2, 5]));

        var batches = new[] { Batch(), Batch(), Batch() };

        Assert.Equal([[1L, 2L], [3L, 4L], [5L]], batches.Select(b => b.Entries.Select(e => e.Index.Value)));
        Assert.Equal([[1L, 2L], [], [5L]], batches.Select(b => b.Waiting.Select(w => w.Index.Value)));
    }

    [Fact]
    public void A_batch_has_a_limit_in_bytes_but_at_least_one_entry()
    {
        var queue = new ApplyQueue(maxEntries: 10, maxBytes: (2 * EntryBytes) + 1, maxUnappliedBytes: 10_000);
        var large = new LogEntry(new LogIndex(4), new Term(1), EntryKind.Command, new byte[1000]);
        queue.Add(new ApplyCommitted([.. Logs.Entries(0, 1, 1, 1), large], []));

        Assert.Equal(2, ((ApplyCommitted)queue.Next()!).Entries.Count);
        Assert.Single(((ApplyCommitted)queue.Next()!).Entries);
        Assert.Same(large, Assert.Single(((ApplyCommitted)queue.Next()!).Entries));
    }

    [Fact]
    public void The_state_machine_gets_more_when_it_has_applied_what_it_has()
    {
        _queue.Add(Committed(after: 0, count: Room + 4));
        for (var i = 0; i < ApplyQueue.MaxBatches; i++) Batch();
        Assert.Null(_queue.Next());

        _queue.OnApplied(new LogIndex(1));
        Assert.Null(_queue.Next());
        _queue.OnApplied(new LogIndex(2));

        Assert.Equal(Room + 1, Batch().Entries[0].Index.Value);
        Assert.Null(_queue.Next());
    }

    /// <summary>A linearizable query is answered from a state with everything that was committed before it (Raft §8).</summary>
    [Fact]
    public void Other_messages_follow_all_entries_before_them()
    {
        _queue.Add(Committed(after: 0, count: Room + 1));
        _queue.Add("query");
        for (var i = 0; i < ApplyQueue.MaxBatches; i++) Batch();
        Assert.Null(_queue.Next());

        _queue.OnApplied(new LogIndex(2));

        Assert.Equal(Room + 1, Batch().Entries[0].Index.Value);
        Assert.Equal("query", _queue.Next());
    }

    [Fact]
    public void Messages_pass_when_no_entries_wait_however_much_the_state_machine_has()
    {
        _queue.Add(Committed(after: 0, count: Room));
        for (var i = 0; i < ApplyQueue.MaxBatches; i++) Batch();

        _queue.Add("query");

        Assert.Equal("query", _queue.Next());
    }

    [Fact]
    public void The_state_machine_lags_from_the_entry_that_reached_the_limit_until_enough_is_applied()
    {
        _queue.Add(Committed(after: 0, count: 9));
        Assert.False(_queue.IsLagging);
        _queue.Add(Committed(after: 9, count: 3));
        _queue.Add(Committed(after: 12, count: 3));
        Assert.Equal((true, 12L), (_queue.IsLagging, _queue.LagsAt.Value));

        while (_queue.Next() is ApplyCommitted batch) _queue.OnApplied(batch.Entries[^1].Index);

        Assert.Equal((false, 0L), (_queue.IsLagging, _queue.UnappliedBytes));
        _queue.Add(Committed(after: 15, count: 11));
        Assert.Equal((true, 26L), (_queue.IsLagging, _queue.LagsAt.Value));
    }

    private ApplyCommitted Batch() => Assert.IsType<ApplyCommitted>(_queue.Next());

    private static ApplyCommitted Committed(long after, int count, params long[] waiting) => new(
        Logs.Entries(after, Enumerable.Repeat(1L, count)),
        [.. waiting.Select(index => new WaitingClient(new LogIndex(index), ActorRefs.Nobody, RequestId: index, Bytes: 1))]);
}
