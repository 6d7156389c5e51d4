using Google.Protobuf;
using Raft.Actors.Persistence.Storage;
using Raft.Actors.Tables;
using Raft.Simulation.Disks;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

public sealed class TableTests
{
    [Theory]
    [InlineData(50, 1)]
    [InlineData(300, 2)]
    public void Reading_the_rows_of_an_owner_takes_a_lookup_each_and_few_scans_of_the_index(int rows, int scans) =>
        Assert.Equal(rows + scans, ReadsOf(rows, owners: ["cart", "other"]));

    [Theory]
    [InlineData(50, 2)]
    [InlineData(300, 7)]
    public void Rows_that_were_written_together_take_only_scans(int rows, int scans) =>
        Assert.Equal(scans, ReadsOf(rows, owners: ["cart"]));

    /// <summary>Lets owners write in turn, and counts the reads of the store for the rows of the first.</summary>
    private static int ReadsOf(int rows, string[] owners)
    {
        var (tables, reads) = (new StateTables(), 0);
        var table = new Table(tables, position: 0);
        using var store = new MemoryStore(id: 1, new StoreContents()) { Reading = () => reads++ };
        tables.Attach(store);
        for (var number = 1; number <= rows; number++)
        {
            foreach (var owner in owners) table.Add(owner, number, ByteString.Empty);
        }

        var frozen = tables.Freeze();
        store.Commit(frozen.Changes);
        frozen.Release(areStored: true);
        reads = 0;

        Assert.Equal(rows, table.Of(owners[0], 0, long.MaxValue).Count());
        return reads;
    }
}
