using System.Buffers.Binary;
using System.IO.Hashing;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Stores;
using Raft.Actors.Tables;
using Raft.Simulation.Disks;
using Xunit;

namespace Raft.Simulation.Tests.Stores;

/// <summary>A snapshot that is read from a store while it is sent.</summary>
public sealed class SnapshotPagesTests : IDisposable
{
    private static readonly byte[] Start = [9, 9, 9];

    private readonly MemoryStore _store = new(id: 1, new StoreContents());
    private readonly StoreCommit _record = new();
    private readonly StoreChange[] _rows =
        [.. Enumerable.Range(0, 700).Select(i => new StoreChange(RowKey.Encode(1, RowKey.Of(i)), BitConverter.GetBytes(i)))];

    public SnapshotPagesTests()
    {
        StoreChange index = new([StateTables.FirstIndex], [7]);
        using var before = _store.OpenView();
        _store.Commit(
            CommitRows.Of(_record, new SnapshotStart(Start[..1], Start.AsMemory(1)), [.. _rows, index], before, reclaimed: 0));
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public void It_has_the_same_bytes_and_hash_in_whatever_order_a_follower_asks_for_them()
    {
        byte[] expected = [.. Start, .. _rows.SelectMany(row => row.Value!)];
        var (pages, random) = (new SnapshotPages(_store, _record, pageBytes: 1), new Random(1));

        for (var read = 0; read < 100; read++)
        {
            var offset = random.Next(expected.Length);
            var bytes = pages.Read(offset).ToArray();
            Assert.NotEmpty(bytes);
            Assert.Equal(expected[offset..(offset + bytes.Length)], bytes);
        }

        Assert.Equal(expected.Length, pages.Length);
        Assert.Equal(XxHash128.HashToUInt128(expected), BinaryPrimitives.ReadUInt128LittleEndian(pages.Read(pages.Length).Span));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(4)]
    [InlineData(5)]
    public void A_row_that_has_changed_outside_a_commit_keeps_the_snapshot_from_being_completed(int? length)
    {
        _store.Commit([_rows[300] with { Value = length is { } bytes ? new byte[bytes] : null }]);
        var pages = new SnapshotPages(_store, _record, pageBytes: 100);

        Assert.Throws<DamagedStoreException>(() => pages.Read(pages.Length - 1));
    }
}
