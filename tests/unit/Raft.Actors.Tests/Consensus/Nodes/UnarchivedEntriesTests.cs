using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Snapshots;
using Xunit;

namespace Raft.Actors.Tests.Nodes;

public sealed class UnarchivedEntriesTests
{
    /// <summary>A snapshot from the leader has replaced entries 5 and 6.</summary>
    [Theory]
    [InlineData(1, "")]
    [InlineData(2, "3 4")]
    [InlineData(4, "")]
    [InlineData(7, "8")]
    public void The_archive_gets_the_entries_that_follow_its_last_one_and_none_beyond_a_gap(long after, string expected)
    {
        var kept = new UnarchivedEntries(new UnarchivedBudget());
        kept.Add(Entry(2).Point, [Entry(3), Entry(4)]);
        kept.Add(Entry(6).Point, [Entry(7), Entry(8)]);

        var found = kept.After(new LogIndex(after), count: 10);

        Assert.Equal(expected, string.Join(' ', found?.Entries.Select(entry => entry.Index.Value) ?? []));
        Assert.Equal(expected.Length == 0 ? null : after, found?.Previous?.Index.Value);
    }

    private static LogEntry Entry(long index) => new(new LogIndex(index), new Term(1), EntryKind.Command, new byte[1]);
}
