using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Xunit;

namespace Raft.Actors.Tests.Membership;

/// <summary>Who the members are as of each entry (Raft §6, docs/design/members.md).</summary>
public sealed class MemberHistoryTests
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");

    private static readonly ClusterConfiguration First = ClusterConfiguration.First([N1], [new Incarnation(N1, 5)]);

    private static readonly ClusterConfiguration Second =
        new([new ConfiguredMember(N1, 5, ""), new ConfiguredMember(N2, 6, "")], [], []);

    private readonly MemberHistory _history = new(First, MembersCodec.Decode);

    [Fact]
    public void The_newest_entry_counts_until_it_is_truncated()
    {
        Assert.True(_history.Append([Entry(3, Second)]));
        Assert.Equal([N1, N2], _history.Current.VoterIds);
        Assert.Equal((new LogIndex(3), First), (_history.ChangedAt, _history.Previous));

        _history.TruncateFrom(new LogIndex(3));

        Assert.Equal((LogIndex.Zero, First), (_history.ChangedAt, _history.Current));
    }

    [Fact]
    public void Other_entries_change_nothing()
    {
        Assert.False(_history.Append([new LogEntry(new LogIndex(3), new Term(1), EntryKind.Command, new byte[] { 1 })]));
        Assert.Same(First, _history.Current);
    }

    [Fact]
    public void A_readmission_names_another_journal_of_a_member()
    {
        var again = new Incarnation(N1, 7);
        _history.Append([new LogEntry(new LogIndex(2), new Term(1), EntryKind.Readmission, again.Encode())]);

        Assert.Equal([again], _history.Current.Incarnations);
        Assert.False(_history.Current.IsChanged);
        Assert.False(_history.Current.Counts(N1, new JournalStamp(5, Position: 1)));
        Assert.True(_history.Current.Counts(N1, new JournalStamp(7, Position: 1)));
    }

    [Fact]
    public void Each_entry_has_its_members_also_when_a_snapshot_has_replaced_those_before()
    {
        _history.Append([Entry(3, Second), Entry(5, First)]);
        Assert.Equal([N1], _history.AsOf(new LogIndex(2)).VoterIds);
        Assert.Equal([N1, N2], _history.AsOf(new LogIndex(4)).VoterIds);

        _history.Compact(new LogIndex(4));

        Assert.Equal([N1, N2], _history.Start.VoterIds);
        Assert.Equal([N1], _history.Current.VoterIds);
        Assert.Equal(new LogIndex(5), _history.ChangedAt);
    }

    private static LogEntry Entry(long index, ClusterConfiguration members) =>
        new(new LogIndex(index), new Term(1), EntryKind.Configuration, MembersCodec.Encode(members));
}
