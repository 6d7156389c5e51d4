using Raft.Actors.Stores;
using Raft.Actors.Tables;
using Raft.Simulation.Disks;
using Raft.Simulation.Engine;
using Xunit;

namespace Raft.Host.Tests.Stores;

/// <summary>What the runtime relies on, of the real engine and of the simulated one alike.</summary>
public abstract class OrderedStoreContract
{
    private protected static readonly StoreScan All = new([], [byte.MaxValue]);

    private protected abstract IStoreFolder Folder { get; }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_store_has_what_a_sorted_dictionary_has_after_any_commits(int seed)
    {
        var (random, model) = (new Random(seed), new SortedDictionary<string, string>(StringComparer.Ordinal));
        byte[] AnyKey() => [(byte)random.Next(3), .. random.GetItems<byte>([0, 1, 0x7F, 0x80, 0xFF], random.Next(4))];
        using var store = Folder.Create(1);
        for (var round = 0; round < 12; round++)
        {
            var changes = Enumerable.Range(0, 40).Select(_ => Convert.ToHexString(AnyKey())).Distinct()
                .Order(StringComparer.Ordinal)
                .Select(key => new StoreChange(Convert.FromHexString(key), random.Next(3) == 0 ? null : new byte[round]))
                .ToArray();
            store.Commit(changes);
            if (round % 5 == 4) store.Reclaim();
            foreach (var (key, value) in changes)
            {
                if (value is null) model.Remove(Convert.ToHexString(key));
                else model[Convert.ToHexString(key)] = TextOf(new StoreRow(key, value));
            }

            Assert.All(changes, change => Assert.Equal(change.Value, store.Get(change.Key)));
            Assert.Equal(model.Values, Read(store, All));
            var scan = new StoreScan(AnyKey(), AnyKey()) { MaxRows = random.Next(1, 9), MaxBytes = random.Next(1, 30) };
            string[] range = [.. model.Where(row => IsIn(scan, Convert.FromHexString(row.Key))).Select(row => row.Value)];
            Assert.Equal(range, Read(store, scan));
            Assert.Equal(Enumerable.Reverse(range), Read(store, scan with { IsDescending = true }));
        }
    }

    [Fact]
    public void A_view_keeps_its_rows_while_they_are_changed_deleted_and_reclaimed()
    {
        using var store = Folder.Create(1);
        store.Commit([Row("a", 1), Row("b", 1)]);
        var before = Read(store, All);
        using var view = store.OpenView();

        store.Commit([Row("a", 2), Row("b", value: null), Row("c", 2)]);
        store.Reclaim();

        Assert.Equal(before, Read(view, All));
        Assert.Equal([1], view.Get(KeyOf("b")));
        Assert.Null(view.Get(KeyOf("c")));
    }

    [Fact]
    public void A_view_from_before_a_commit_is_known_until_it_is_closed_so_that_reclaiming_can_wait_for_it()
    {
        using var store = Folder.Create(1);
        var old = store.OpenView();
        store.Commit([Row("a", 1)]);
        using var current = store.OpenView();
        Assert.True(store.HasOldViews);

        old.Dispose();

        Assert.False(store.HasOldViews);
    }

    [Fact]
    public void A_commit_that_fails_after_its_first_table_makes_no_change_and_the_next_one_succeeds()
    {
        static IEnumerable<StoreChange> Failing()
        {
            yield return Row("a", 1);
            yield return new StoreChange([2], [1]);
            throw new IOException("The changes can't be read.");
        }

        using var store = Folder.Create(1);

        Assert.Throws<IOException>(() => store.Commit(Failing()));

        Assert.Empty(Read(store, All));
        store.Commit([Row("b", 2)]);
        Assert.Single(Read(store, All));
    }

    [Fact]
    public void A_store_is_opened_with_its_rows_and_created_without_them()
    {
        Assert.Null(Folder.Open(1));
        using (var first = Folder.Create(1)) first.Commit([Row("a", 1)]);

        using (var opened = Folder.Open(1)) Assert.Equal([1], opened!.Get(KeyOf("a")));
        using var created = Folder.Create(1);
        Assert.Empty(Read(created, All));
    }

    [Fact]
    public void A_closed_store_and_its_views_refuse_all_work()
    {
        var store = Folder.Create(1);
        using var view = store.OpenView();

        store.Dispose();

        Assert.All<Action>(
            [
                () => store.Get([1]), () => store.Scan(All), () => store.Commit([Row("a", 1)]), store.Reclaim,
                () => store.OpenView(), () => view.Get([1]), () => view.Scan(All),
            ],
            work => Assert.Throws<ObjectDisposedException>(work));
    }

    [Fact]
    public void A_store_that_is_marked_as_damaged_is_not_opened_again()
    {
        using (var store = Folder.Create(1)) store.MarkDamaged("a row is wrong");

        Assert.Equal("a row is wrong", Assert.Throws<DamagedStoreException>(() => Folder.Open(1)).Message);
    }

    [Fact]
    public void Only_a_store_that_is_closed_is_listed_and_can_be_deleted()
    {
        Folder.Create(1).Dispose();
        Folder.Create(2).Dispose();
        using (Folder.Create(3))
        {
            Assert.Equal([1, 2], Folder.ClosedIds.Order());
            Assert.Equal((true, false), (Folder.Delete(2), Folder.Delete(3)));
        }

        Assert.Equal([true, false, true], [Exists(1), Exists(2), Exists(3)]);
    }

    private protected static byte[] KeyOf(string key) => RowKey.Encode(1, key);

    private protected static StoreChange Row(string key, byte? value) => new(KeyOf(key), value is { } there ? [there] : null);

    private protected static List<string> Read(IStoreReader store, StoreScan scan)
    {
        var rows = new List<string>();
        for (var page = new StorePage([], scan); page.Rest is { } rest;)
            rows.AddRange((page = store.Scan(rest)).Rows.Select(TextOf));
        return rows;
    }

    private static string TextOf(StoreRow row) =>
        $"{Convert.ToHexString(row.Key)} {row.Value.Length} {row.Value.FirstOrDefault()}";

    private static bool IsIn(StoreScan scan, byte[] key) =>
        key.AsSpan().SequenceCompareTo(scan.From) >= 0 && key.AsSpan().SequenceCompareTo(scan.Before) < 0;

    private bool Exists(long id)
    {
        using var store = Folder.Open(id);
        return store is not null;
    }
}

public sealed class MemoryStoreTests : OrderedStoreContract
{
    private protected override IStoreFolder Folder { get; } =
        new SimulatedStores(new EventLoop(), trouble: new(), new SeededRandom(1, "stores")) { IsDurable = true };
}
