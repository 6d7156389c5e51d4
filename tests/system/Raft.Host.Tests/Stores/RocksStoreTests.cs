using Raft.Actors.RocksDb;
using Raft.Actors.Stores;
using Xunit;

namespace Raft.Host.Tests.Stores;

/// <summary>The contract on RocksDB, and what only real files can show.</summary>
public sealed class RocksStoreTests : OrderedStoreContract, IDisposable
{
    /// <summary>A commit has a file for each table, and so many new files start a merge.</summary>
    private const int Tables = 24;

    private static readonly ProcessStores Process = new(bytes: 1 << 20);

    private readonly TempFolder _folder = new(isInMemory: true);

    private protected override IStoreFolder Folder => field ??= FolderAt(_folder.Path);

    private string[] RowFiles => Directory.GetFiles(_folder.Path, "*.sst", SearchOption.AllDirectories);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_flipped_bit_is_never_returned_as_a_row_and_the_store_is_not_opened_again()
    {
        using (var first = Folder.Create(1)) first.Commit(RandomRows(0, 100));
        var file = Assert.Single(RowFiles);
        var bytes = File.ReadAllBytes(file);
        bytes[bytes.Length / 2] ^= 1;
        File.WriteAllBytes(file, bytes);

        using (var store = Folder.Open(1)) Assert.Throws<DamagedStoreException>(() => Read(store!, All));

        Assert.Throws<DamagedStoreException>(() => Folder.Open(1));
    }

    [Theory]
    [InlineData("*.sst")]
    [InlineData("CURRENT")]
    [InlineData("MANIFEST-*")]
    public void A_store_that_lacks_a_file_is_damaged_and_not_taken_for_an_empty_one(string files)
    {
        using (var first = Folder.Create(1)) first.Commit(RandomRows(0, 10));

        Array.ForEach(Directory.GetFiles(_folder.Path, files, SearchOption.AllDirectories), File.Delete);

        Assert.Throws<DamagedStoreException>(() => Folder.Open(1));
    }

    [Fact]
    public void Reclaiming_returns_the_space_of_deleted_rows()
    {
        using var store = Folder.Create(1);
        store.Commit(RandomRows(0, 2000));

        store.Commit(RandomRows(0, 2000).Where((_, i) => i % 10 != 0).Select(row => row with { Value = null }));
        store.Reclaim();

        Assert.Equal(200, Read(store, All).Count);
        Assert.InRange(RowFiles.Sum(file => new FileInfo(file).Length), 200_000, 250_000);
    }

    [Fact]
    public void A_merge_leaves_each_table_in_a_file_of_its_own()
    {
        using var store = Folder.Create(1);
        store.Commit([new([1, 0], [1]), new([2, 0], [1]), new([3, 0], [1])]);
        store.Commit([new([1, 0], [2]), new([2, 1], [2]), new([3, 0], [2])]);

        store.Reclaim();

        Assert.Equal(3, RowFiles.Length);
    }

    [Theory]
    [InlineData(9_999, 2)]
    [InlineData(10_000, 1)]
    public void Many_deletions_are_merged_without_waiting_for_further_commits(int deletions, int filesLeft)
    {
        using var store = StoreWithQueue();
        store.Commit(Queue(deletions, value: null));
        Assert.Equal(filesLeft == 1, store.IsFragmented);

        store.Defragment();

        Assert.Equal((false, filesLeft, 10_010 - deletions), (store.IsFragmented, RowFiles.Length, Read(store, All).Count));
    }

    [Fact]
    public void Deletions_of_rows_that_a_view_still_reads_are_not_merged_again_and_again()
    {
        using var store = StoreWithQueue();
        using var view = store.OpenView();
        store.Commit(Queue(10_000, value: null));

        store.Defragment();

        Assert.Equal((false, 10, 10_010), (store.IsFragmented, Read(store, All).Count, Read(view, All).Count));
    }

    [Theory]
    [InlineData(0, 100, true)]
    [InlineData(5, 100, true)]
    [InlineData(6, 100, false)]
    [InlineData(5, 200, false)]
    public void Deletions_are_dense_above_the_last_level_if_they_overlap_with_little(int level, long megabytes, bool isDense)
    {
        var files = new RowFiles(
        [
            new("deletions", level, Bytes: 1, Deletions: 10_000, [1, 2], [1, 3]),
            new("below", Level: 6, megabytes << 20, Deletions: 0, [1, 0], [1, 4]),
            new("beside", Level: 6, 1000 << 20, Deletions: 0, [1, 5], [1, 9]),
        ]);

        Assert.Equal(isDense, files.DenseDeletions().Any());
    }

    [SmallDiskFact]
    public void A_commit_to_a_full_disk_makes_no_change_and_succeeds_when_there_is_room()
    {
        using var disk = new SmallDisk(megabytes: 8);
        using var store = FolderAt(disk.Path).Create(1);
        store.Commit(RandomRows(0, 100));
        disk.Fill();

        Assert.IsNotType<DamagedStoreException>(Assert.Throws<IOException>(() => store.Commit(RandomRows(100, 100))));

        Assert.Equal(100, Read(store, All).Count);
        disk.Free();
        store.Commit(RandomRows(100, 100));
        Assert.Equal(200, Read(store, All).Count);
    }

    [SmallDiskFact]
    public void Reclaiming_fails_instead_of_waiting_for_a_merge_that_has_met_a_full_disk()
    {
        using var disk = new SmallDisk(megabytes: 16);
        using var store = FolderAt(disk.Path).Create(1);
        store.Commit(InManyTables(RandomRows(0, 200)));
        IEnumerable<StoreChange> DeletionsWhileTheDiskFillsUp()
        {
            disk.Fill(leaving: 240 << 10);
            foreach (var deletion in InManyTables(Deletions(0, 20))) yield return deletion;
        }

        store.Commit(DeletionsWhileTheDiskFillsUp());

        // The first call may come before RocksDB has begun a merge of its own.
        Assert.ThrowsAny<IOException>(store.Reclaim);
        Assert.ThrowsAny<IOException>(store.Reclaim);
    }

    [SmallDiskFact]
    public void A_tight_disk_needs_room_only_for_the_remaining_rows_and_gets_few_files_meanwhile()
    {
        using var disk = new SmallDisk(megabytes: 8);
        using var store = StoreWithRoomForHalf(disk);
        for (var row = 200; row < 2000; row += 30) store.Commit(Deletions(row, 30));
        Assert.InRange(RowFilesOn(disk), 1, 20);

        store.Reclaim();

        Assert.Equal(200, Read(store, All).Count);
        Assert.InRange(store.Bytes, 200_000, 250_000);
    }

    [SmallDiskFact]
    public void A_store_that_is_opened_on_a_tight_disk_holds_merges_before_its_first_commit()
    {
        using var disk = new SmallDisk(megabytes: 8);
        StoreWithRoomForHalf(disk).Dispose();

        using var store = FolderAt(disk.Path).Open(1);

        // No result shows it reliably, because RocksDB's choice of files decides whether its merge would fit.
        var options = Directory.GetFiles(disk.Path, "OPTIONS-*", SearchOption.AllDirectories).Max(StringComparer.Ordinal)!;
        Assert.Contains("disable_auto_compactions=true", File.ReadAllText(options), StringComparison.Ordinal);
    }

    [SmallDiskFact]
    public void New_files_are_merged_again_when_a_tight_disk_has_room()
    {
        using var disk = new SmallDisk(megabytes: 16);
        using var store = StoreWithRoomForHalf(disk);
        store.Commit(RandomRows(0, 1));
        disk.Free();

        for (var commit = 0; commit < 100; commit++) store.Commit(RandomRows(0, 1));

        Assert.InRange(RowFilesOn(disk), 1, 100);
    }

    private static IOrderedStore StoreWithRoomForHalf(SmallDisk disk)
    {
        var store = FolderAt(disk.Path).Create(1);
        store.Commit(RandomRows(0, 2000));
        disk.Fill(leaving: 1 << 20);
        return store;
    }

    private static int RowFilesOn(SmallDisk disk) => Directory.GetFiles(disk.Path, "*.sst", SearchOption.AllDirectories).Length;

    private static IEnumerable<StoreChange> InManyTables(IEnumerable<StoreChange> rows) =>
        Enumerable.Range(1, Tables).SelectMany(table => rows.Select(row => row with { Key = [(byte)table, .. row.Key] }));

    private static IEnumerable<StoreChange> Deletions(int first, int count) =>
        RandomRows(first, count).Select(row => row with { Value = null });

    private IOrderedStore StoreWithQueue()
    {
        var store = Folder.Create(1);
        store.Commit(Queue(10_010, value: [1]));
        return store;
    }

    private static IEnumerable<StoreChange> Queue(int rows, byte[]? value) =>
        Enumerable.Range(0, rows).Select(number => new StoreChange(KeyOf($"{number:D6}"), value));

    private static RocksFolder FolderAt(string path) => new(new StorePlace(Path.Combine(path, "stores"), 0), () => Process);

    private static IEnumerable<StoreChange> RandomRows(int first, int count) => Enumerable.Range(first, count).Select(number =>
    {
        var value = new byte[1000];
        new Random(number).NextBytes(value);
        return new StoreChange(KeyOf($"{number:D6}"), value);
    });
}
