using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Storage;

/// <summary>The parts of a leader's snapshot become events as they arrive.</summary>
public sealed class SnapshotReceptionTests
{
    private readonly SnapshotReception _reception = new(Part("", at: 0), lastSequenceNr: 7, began: null);

    [Fact]
    public void Parts_in_order_become_events()
    {
        var first = _reception.Take(Part("abc", at: 0))!;
        Assert.Equal((3, false), (_reception.Wanted, _reception.IsWhole));
        var second = _reception.Take(Part("de", at: 3))!;

        Assert.True(_reception.IsWhole);
        Assert.Equal((0, "abc"), (first.Offset, TextMachine.Text(first.Bytes)));
        Assert.Equal((3, "de"), (second.Offset, TextMachine.Text(second.Bytes)));
        Assert.Equal(7, _reception.ReplacedTo);
    }

    [Fact]
    public void A_part_that_comes_twice_or_too_early_changes_nothing()
    {
        _reception.Take(Part("abc", at: 0));

        Assert.Null(_reception.Take(Part("abc", at: 0)));
        Assert.Null(_reception.Take(Part("e", at: 4)));
        Assert.Equal(3, _reception.Wanted);
    }

    [Fact]
    public void Another_leader_continues_the_same_snapshot() =>
        Assert.True(_reception.IsOf(Part("de", at: 3, from: "n3", term: 3)));

    [Fact]
    public void A_snapshot_of_another_entry_or_with_other_bytes_is_another_one()
    {
        Assert.False(_reception.IsOf(Part("de", at: 3, index: 11)));
        Assert.False(_reception.IsOf(Part("de", at: 3) with { Hash = 8 }));
        Assert.False(_reception.IsOf(Part("de", at: 3) with { Length = 6 }));
    }

    [Theory]
    [InlineData("n3", 2)]
    [InlineData("n2", 3)]
    public void Without_a_hash_each_leader_and_term_starts_over(string from, long term)
    {
        var part = Part("abc", at: 0) with { Hash = null };
        var reception = new SnapshotReception(part, lastSequenceNr: 7, began: null);

        Assert.True(reception.IsOf(part));
        Assert.False(reception.IsOf(Part("de", at: 3, from, term) with { Hash = null }));
    }

    private static InstallSnapshot Part(string data, long at, string from = "n2", long term = 2, long index = 10) => new(
        RaftScenario.Cluster,
        new NodeId(from),
        new Term(term),
        new LogPoint(new LogIndex(index), new Term(2), TimeSpan.Zero),
        length: 5,
        offset: at,
        TextMachine.Bytes(data),
        part: 1,
        round: 1)
    {
        Hash = 7,
    };
}
