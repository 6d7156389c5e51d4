using System.IO.Hashing;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Xunit;

namespace Raft.Actors.Tests.Storage;

public sealed class SnapshotPartsTests
{
    private readonly SnapshotParts _parts = new(new LogIndex(10));

    [Fact]
    public void Each_byte_is_found_with_some_parts_that_follow_closely()
    {
        // Two parts together, one after other events, and one far away.
        foreach (var (offset, sequenceNr) in new[] { (0, 5), (10, 6), (20, 9), (30, 50) }) Add(offset, 10, sequenceNr);

        Assert.Equal((5, 9), _parts.Find(0, maxParts: 8));
        Assert.Equal((5, 6), _parts.Find(9, maxParts: 2));
        Assert.Equal((6, 9), _parts.Find(10, maxParts: 8));
        Assert.Equal((50, 50), _parts.Find(39, maxParts: 8));
        Assert.Equal((40, 4), (_parts.Length, _parts.Before));
    }

    [Fact]
    public void A_part_that_does_not_follow_is_refused()
    {
        Assert.True(Add(0, 3, sequenceNr: 5));

        Assert.False(Add(2, 3, sequenceNr: 6));
        Assert.False(_parts.Add(new SnapshotPartSaved(new LogIndex(11), 3, new byte[1]), sequenceNr: 6));
        Assert.Equal(3, _parts.Length);
    }

    [Fact]
    public void The_hash_depends_on_the_bytes_and_not_on_how_they_are_cut()
    {
        Add(0, 3, sequenceNr: 5);
        Add(3, 1, sequenceNr: 6);

        Assert.Equal(XxHash128.HashToUInt128(new byte[4]), _parts.Hash);
    }

    private bool Add(long offset, int bytes, long sequenceNr) =>
        _parts.Add(new SnapshotPartSaved(new LogIndex(10), offset, new byte[bytes]), sequenceNr);
}
