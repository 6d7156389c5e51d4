using System.Runtime.InteropServices;
using Raft.Actors.Stores;

namespace Raft.Actors.RocksDb;

/// <summary>The options and the cache that all stores of a process share. They last as long as the process.</summary>
internal sealed class RocksEngine
{
    /// <summary>
    /// Indexes and filters are in the cache, in parts, so a store's memory does not depend on its size; nor does the work to open
    /// it. Small upper levels keep overwritten rows a small part of a store of a few hundred megabytes. Without the endless
    /// delay, RocksDB would write each adopted file again, only to erase its sequence number. The format of the files is
    /// named, so that a newer RocksDB writes none that the previous release can't read. A commit has a file for each table,
    /// so RocksDB's default of four files would start a merge after every commit. Merges keep the tables apart too, because every
    /// appended row would overlap with a file that goes on into the next table.
    /// </summary>
    private const string Settings = """
        compression=kLZ4Compression; max_open_files=256; max_file_opening_threads=1; skip_stats_update_on_db_open=true;
        max_bytes_for_level_base=64M; target_file_size_base=32M; max_compaction_bytes=256M; compaction_readahead_size=1M;
        allow_fallocate=false; max_manifest_file_size=8M; info_log_level=WARN_LEVEL; keep_log_file_num=2; max_log_file_size=1M;
        stats_dump_period_sec=0; stats_persist_period_sec=0; bottommost_file_compaction_delay=4000000000;
        level0_file_num_compaction_trigger=16; sst_partitioner_factory={id=SstPartitionerFixedPrefixFactory; length=1};
        block_based_table_factory={
          format_version=7; checksum=kXXH3; block_size=8K; filter_policy=bloomfilter:10; index_type=kTwoLevelIndexSearch;
          partition_filters=true; cache_index_and_filter_blocks=true}
        """;

    /// <summary>RocksDB's kForceOptimized: the last level is rewritten too, but not what this compaction has put there.</summary>
    private const byte RewritesLastLevel = 3;

    /// <param name="cacheBytes">The size of the cache.</param>
    /// <exception cref="DllNotFoundException">There is no library for this platform.</exception>
    public RocksEngine(long cacheBytes)
    {
        var (basis, table, error) = (Native.OptionsCreate(), Native.TableOptionsCreate(), (nint)0);
        Native.TableOptionsSetBlockCache(table, Native.CacheCreateLru((nuint)cacheBytes));
        Native.OptionsSetBlockBasedTableFactory(basis, table);
        Native.GetOptionsFromString(basis, Settings, Options = Native.OptionsCreate(), ref error);
        Check(error);
        Native.TableOptionsDestroy(table);
        Native.OptionsDestroy(basis);
        Native.OptionsSetCreateIfMissing(Creating = Native.OptionsCreateCopy(Options), 1);
        Native.OptionsSetDisableAutoCompactions(Holding = Native.OptionsCreateCopy(Options), 1);
        Native.IngestOptionsSetMoveFiles(Linking, 1);
        Native.CompactOptionsSetBottommostLevelCompaction(Compacting, RewritesLastLevel);

        // Otherwise a merge waits until RocksDB's own ones have left fewer than 20 new files, which on a full disk they never do.
        Native.CompactOptionsSetAllowWriteStall(Compacting, 1);
    }

    public nint Options { get; }

    /// <summary>The options of a store that does not exist yet.</summary>
    public nint Creating { get; }

    /// <summary>The options of a store in which RocksDB begins no merge by itself.</summary>
    public nint Holding { get; }

    public nint Reading { get; } = Native.ReadOptionsCreate();

    public nint Writing { get; } = Native.EnvOptionsCreate();

    /// <summary>Adopts files by hard links.</summary>
    public nint Linking { get; } = Native.IngestOptionsCreate();

    /// <summary>Adopts copies, on a volume without hard links.</summary>
    public nint Copying { get; } = Native.IngestOptionsCreate();

    public nint Waiting { get; } = Native.WaitOptionsCreate();

    public nint Compacting { get; } = Native.CompactOptionsCreate();

    /// <summary>The options of a merge of some named files.</summary>
    public nint Joining { get; } = Native.CompactionOptionsCreate();

    /// <summary>Throws the error of a call, if it has one. The C interface gives only its text.</summary>
    public static void Check(nint error)
    {
        if (error == 0) return;
        var text = Marshal.PtrToStringUTF8(error)!.ReplaceLineEndings(" ");
        Native.Free(error);
        if (text.StartsWith("Compaction too large", StringComparison.Ordinal))
            throw new IOException("RocksDB refuses to merge files, because the disk was full during an earlier merge");
        var isDamage = text.StartsWith("Corruption", StringComparison.Ordinal)
            || text.Contains("No such file", StringComparison.Ordinal)
            || text.Contains("does not exist", StringComparison.Ordinal);
        throw isDamage ? new DamagedStoreException($"RocksDB reports \"{text}\"") : new IOException(text);
    }
}
