using Raft.Actors.Protocol;
using Raft.Actors.Watching;
using Xunit;

namespace Raft.Actors.Tests.Watching;

public sealed class ChangeLogTests
{
    private readonly ChangeLog _log = new(maxBytes: 1000);

    [Fact]
    public void A_watch_gets_the_changes_of_its_topics_in_the_order_of_the_log()
    {
        var (one, all) = (_log.WatchTopic("seat"), _log.WatchPrefix("seat"));

        Apply(1, "seat", "seats");
        Apply(2, "show");
        Apply(3, "seat");

        Assert.Equal(["1.1 seat", "3.1 seat"], Read(one));
        Assert.Equal(["1.1 seat", "1.2 seats", "3.1 seat"], Read(all));
    }

    [Theory]
    [InlineData("m", true, "m1 m2 z", "m2")]
    [InlineData("m", true, "a m1 b c d e f m2 u v w x y z", "m2")]
    [InlineData("m", true, "a m1 m2", "m2")]
    [InlineData("m1", false, "m1 m12 z", "m1")]
    public void The_last_change_that_a_watch_gets_of_a_command_says_so(string topic, bool isPrefix, string topics, string last)
    {
        var watch = isPrefix ? _log.WatchPrefix(topic) : _log.WatchTopic(topic);
        Apply(1, topics.Split(' '));
        Apply(2, topic);

        List<string> ends = [];
        while (watch.TryNext() is { } change)
        {
            if (change.IsLast) ends.Add(change.Topic);
        }

        Assert.Equal([last, topic], ends);
    }

    [Fact]
    public void A_watch_waits_while_the_changes_of_a_command_are_being_written()
    {
        var watch = _log.WatchPrefix("m");

        _log.Start.Continue(new ChangePosition(new LogIndex(1), 1), isLast: false, "m1", value: null, maxBytes: 100);

        Assert.Null(watch.TryNext());
    }

    [Fact]
    public void A_watch_tells_a_deletion_from_an_empty_value()
    {
        var watch = _log.WatchTopic("a");
        _log.Published.Add("a", "value"u8.ToArray());
        _log.Published.Add("a", ReadOnlyMemory<byte>.Empty);
        _log.Published.Add("a", value: null);
        _log.AddPublished(new LogIndex(1));

        Assert.Equal("value"u8, watch.TryNext()!.Value!.Value.Span);
        Assert.Equal(0, watch.TryNext()!.Value!.Value.Length);
        Assert.Null(watch.TryNext()!.Value);
    }

    [Fact]
    public void A_watch_goes_on_after_any_position_also_between_the_changes_of_one_command()
    {
        Apply(1, "a", "b", "c");
        Apply(2, "d");

        Assert.Equal(["1.3 c", "2.1 d"], Read(_log.WatchPrefix("", new ChangePosition(new LogIndex(1), 2))));
        Assert.Equal(["2.1 d"], Read(_log.WatchPrefix("", new ChangePosition(new LogIndex(1)))));
    }

    [Fact]
    public void A_watch_without_a_position_begins_with_the_next_change()
    {
        Apply(1, "a");
        var watch = _log.WatchPrefix("");
        Apply(2, "b");

        Assert.Equal(["2.1 b"], Read(watch));
    }

    [Fact]
    public void A_watch_that_is_ahead_of_the_node_waits_for_it()
    {
        var watch = _log.WatchPrefix("", new ChangePosition(new LogIndex(2)));

        Apply(1, "a");
        Apply(2, "b");
        Assert.Empty(Read(watch));
        Apply(3, "c");

        Assert.Equal(["3.1 c"], Read(watch));
    }

    [Fact]
    public void A_position_moves_past_what_concerns_other_topics_but_not_past_a_change_in_hand()
    {
        var watch = _log.WatchTopic("a");
        Apply(1, "b");
        Apply(2);
        Assert.Equal(new ChangePosition(new LogIndex(2)), watch.Position);

        Apply(3, "a");
        Assert.Equal(new ChangePosition(new LogIndex(2)), watch.Position);
        Assert.NotNull(watch.TryNext());
        Assert.Equal(new ChangePosition(new LogIndex(2)), watch.Position);
        Assert.Null(watch.TryNext());

        Assert.Equal(new ChangePosition(new LogIndex(3)), watch.Position);
    }

    [Fact]
    public void A_watch_that_is_too_slow_is_told_where_it_can_go_on()
    {
        var watch = _log.WatchTopic("a");
        Apply(1, "a");
        for (var i = 2; i <= 100; i++) Apply(i, "b");

        var gone = Assert.Throws<ChangesGoneException>(() => watch.TryNext());
        Assert.Throws<ChangesGoneException>(() => watch.TryNext());
        Assert.Throws<ChangesGoneException>(() => _log.WatchTopic("a", gone.After));

        var next = _log.WatchTopic("b", new ChangePosition(gone.Oldest));
        Assert.Equal(100 - gone.Oldest.Value, Read(next).Count);
        Assert.InRange(gone.Oldest.Value, 60, 75);
    }

    [Fact]
    public void The_newest_change_is_kept_however_large_it_is()
    {
        var watch = _log.WatchPrefix("");

        Apply(1, new string('x', 5000));

        Assert.Single(Read(watch));
    }

    [Fact]
    public void A_node_that_starts_again_repeats_no_change()
    {
        var watch = _log.WatchPrefix("");
        Apply(1, "a");
        Apply(2, "b");
        Assert.Equal(["1.1 a", "2.1 b"], Read(watch));

        _log.OnRestored(new LogIndex(1));
        Apply(2, "b");
        Apply(3, "c");

        Assert.Equal(["3.1 c"], Read(watch));
        Assert.Equal(["1.1 a", "2.1 b", "3.1 c"], Read(_log.WatchPrefix("", new ChangePosition(LogIndex.Zero))));
    }

    [Fact]
    public void What_changed_before_a_snapshot_is_gone_and_what_follows_it_is_not()
    {
        var (behind, ahead) = (_log.WatchPrefix(""), _log.WatchPrefix("", new ChangePosition(new LogIndex(10))));
        Apply(1, "a");

        _log.OnRestored(new LogIndex(10));
        Apply(11, "b");

        Assert.Equal(new LogIndex(10), Assert.Throws<ChangesGoneException>(() => behind.TryNext()).Oldest);
        Assert.Equal(["11.1 b"], Read(ahead));
    }

    [Fact]
    public async Task A_waiting_watch_gets_the_next_change_of_its_topic_and_ends_with_the_system()
    {
        var watch = _log.WatchTopic("a");
        await using var changes = watch.GetAsyncEnumerator();
        var next = changes.MoveNextAsync().AsTask();
        Assert.Equal(1, _log.Watches.Count);
        Announce(1, "b");
        Assert.False(next.IsCompleted);

        Announce(2, "a");
        Assert.True(await next);
        Assert.Equal(new LogIndex(2), changes.Current.Position.Index);

        next = changes.MoveNextAsync().AsTask();
        _log.Watches.End();
        Assert.False(await next);
        Assert.Equal(0, _log.Watches.Count);
    }

    /// <summary>The writer and the watches have no common lock.</summary>
    [Fact]
    public async Task Watches_miss_nothing_while_changes_are_added()
    {
        const int Last = 20_000;
        var log = new ChangeLog(maxBytes: 100_000_000);
        var readers = Enumerable.Range(0, 4).Select(async _ =>
        {
            var expected = 1;
            await foreach (var change in log.WatchPrefix("", new ChangePosition(LogIndex.Zero)))
            {
                Assert.Equal(expected, change.Position.Index.Value);
                if (expected++ == Last) return;
            }
        }).ToArray();

        for (var i = 1; i <= Last; i++)
        {
            log.Published.Add("a", null);
            log.AddPublished(new LogIndex(i));
            log.Announce();
        }

        await Task.WhenAll(readers);
    }

    [Fact]
    public void An_entry_is_without_changes_only_once_it_is_applied_and_no_snapshot_replaces_it()
    {
        _log.OnRestored(new LogIndex(2));
        Apply(3);
        Apply(4, "seat", "show", "hall");
        Apply(5);

        Assert.Equal([3, 5], WithoutChanges(1, 6));
        Assert.Equal([5], WithoutChanges(4, 6));
    }

    [Fact]
    public async Task An_entry_whose_changes_are_being_dropped_is_never_without_changes()
    {
        const int Last = 100_000;
        var applying = Task.Run(() =>
        {
            for (var i = 1; i <= Last; i++) Apply(i, i % 5 == 0 ? [] : ["a", "b", "c"]);
        });

        while (!applying.IsCompleted)
        {
            var applied = (int)_log.Applied.Value;
            Assert.DoesNotContain(WithoutChanges(Math.Max(1, applied - 30), applied + 30), index => index % 5 != 0);
        }

        await applying;
        Assert.Equal([Last - 5, Last], WithoutChanges(Last - 9, Last));
        Assert.Empty(WithoutChanges(1, 100));
    }

    /// <summary>A snapshot first links its block, and then drops the older ones. A watch can look in between.</summary>
    [Fact]
    public void A_watch_does_not_step_over_the_gap_of_a_snapshot_that_is_being_restored()
    {
        var watch = _log.WatchPrefix("");
        Apply(1, "seat");
        Assert.Equal(["1.1 seat"], Read(watch));

        _log.Start.Next!.Next = ChangeBlock.StartAfter(new ChangePosition(new LogIndex(20)));

        Assert.Throws<ChangesGoneException>(watch.TryNext);
    }

    private IEnumerable<long> WithoutChanges(int first, int last) =>
        _log.WithoutChanges(Enumerable.Range(first, last - first + 1).Select(i => new LogIndex(i))).Select(index => index.Value);

    private void Announce(long index, string topic)
    {
        Apply(index, topic);
        _log.Announce();
    }

    private void Apply(long index, params string[] topics)
    {
        foreach (var topic in topics) _log.Published.Add(topic, null);
        _log.AddPublished(new LogIndex(index));
    }

    private static List<string> Read(ChangeWatch watch)
    {
        var read = new List<string>();
        while (watch.TryNext() is { } change) read.Add($"{change.Position.Index}.{change.Position.Number} {change.Topic}");
        return read;
    }
}
