using System.Text;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;
using Xunit;

namespace Raft.Actors.Tests.Watching;

/// <summary>A gateway's copy of the changes.</summary>
public sealed class ChangePagesTests
{
    private const int Large = 1 << 20;

    private readonly ChangeLog _copy = new(Large);

    [Fact]
    public void A_copy_has_each_change_once_wherever_pages_end_and_whichever_node_sends_the_next()
    {
        for (var maxBytes = 1; maxBytes < 200; maxBytes++)
        {
            ChangeLog[] nodes = [Node(upTo: 5), Node(upTo: 2), Node(upTo: 0), Node(upTo: 5)];
            var copy = new ChangeLog(Large);
            var (pages, watch) = (new ChangePages(copy), copy.WatchPrefix(""));

            for (var turn = 0; copy.Applied.Value < 5; turn++)
            {
                var page = ChangePages.Read(nodes[turn % nodes.Length], pages.After, pages.Offset, maxBytes);
                Assert.InRange(page.Bytes.Length, 0, maxBytes);
                Assert.InRange(turn, 0, 1000);
                pages.Add(page);
            }

            Assert.Equal(["1.1 a=1", "3.1 \ud800=", "3.2  deleted", $"3.3 b={new string('x', 50)}", "4.1 a=2"], Read(watch));
        }
    }

    [Fact]
    public void A_watch_that_left_a_node_inside_an_entry_goes_on_at_a_copy()
    {
        var (node, pages) = (Node(upTo: 5), new ChangePages(_copy));
        while (_copy.Applied.Value < 5) pages.Add(ChangePages.Read(node, pages.After, pages.Offset, maxBytes: 30));
        var left = node.WatchTopic("b", new ChangePosition(new LogIndex(1))).Position;

        var watch = _copy.WatchPrefix("", left);

        Assert.Equal(new ChangePosition(new LogIndex(3), 2), left);
        Assert.Equal(("b", true), watch.TryNext() is { } next ? (next.Topic, next.IsLast) : default);
    }

    [Fact]
    public void Watches_of_a_copy_end_if_the_node_no_longer_has_the_next_change_and_later_ones_go_on()
    {
        var (pages, early) = (new ChangePages(_copy), _copy.WatchPrefix(""));
        pages.Add(ChangePages.Read(Node(upTo: 5), pages.After, pages.Offset, maxBytes: 30));
        Assert.Equal(["1.1 a=1"], Read(early));
        var restored = new ChangeLog(Large);
        restored.OnRestored(new LogIndex(7));
        Apply(restored, 8, ("c", "3"));

        pages.Add(ChangePages.Read(restored, pages.After, pages.Offset, Large));

        var gone = Assert.Throws<ChangesGoneException>(() => Read(early));
        Assert.Equal(["8.1 c=3"], Read(_copy.WatchPrefix("", new ChangePosition(gone.Oldest))));
        Assert.Equal((7, 0), (gone.Oldest.Value, restored.GoneCount));
    }

    private static ChangeLog Node(int upTo)
    {
        (string, string?)[][] entries = [[("a", "1")], [], [("\ud800", ""), ("", null), ("b", new('x', 50))], [("a", "2")], []];
        var log = new ChangeLog(Large);
        for (var i = 0; i < upTo; i++) Apply(log, i + 1, entries[i]);
        return log;
    }

    private static void Apply(ChangeLog log, long index, params (string Topic, string? Value)[] changes)
    {
        foreach (var (topic, value) in changes)
            log.Published.Add(topic, value is null ? default(ReadOnlyMemory<byte>?) : Encoding.UTF8.GetBytes(value));
        log.AddPublished(new LogIndex(index));
    }

    private static List<string> Read(ChangeWatch watch)
    {
        var read = new List<string>();
        while (watch.TryNext() is { Position: var at } change)
        {
            var value = change.Value is { } bytes ? $"={Encoding.UTF8.GetString(bytes.Span)}" : " deleted";
            read.Add($"{at.Index}.{at.Number} {change.Topic}{value}");
        }

        return read;
    }
}
