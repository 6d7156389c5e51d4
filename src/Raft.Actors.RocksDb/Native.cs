using System.Runtime.InteropServices;

[assembly: DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories | DllImportSearchPath.AssemblyDirectory)]

namespace Raft.Actors.RocksDb;

/// <summary>
/// The part of RocksDB's C interface that the store uses. The package's own binding prefers a library in the working
/// directory, which in the image is the data volume. It also emits code at each start, for 0.3 s of processor time and 40 MB.
/// </summary>
internal static unsafe partial class Native
{
    private const string Library = "rocksdb";

    private const string Mappings = "/proc/self/maps";

    /// <summary>The runtime's identifier says what a program was published for, which may be any Linux.</summary>
    static Native()
    {
        if (!File.Exists(Mappings) || !File.ReadLines(Mappings).Any(line => line.Contains("/ld-musl-", StringComparison.Ordinal)))
            return;
        NativeLibrary.SetDllImportResolver(
            typeof(Native).Assembly, (name, assembly, paths) => NativeLibrary.Load($"{name}-musl", assembly, paths));
    }

    [LibraryImport(Library, EntryPoint = "rocksdb_options_create")]
    public static partial nint OptionsCreate();

    [LibraryImport(Library, EntryPoint = "rocksdb_options_destroy")]
    public static partial void OptionsDestroy(nint options);

    [LibraryImport(Library, EntryPoint = "rocksdb_get_options_from_string", StringMarshalling = StringMarshalling.Utf8)]
    public static partial void GetOptionsFromString(nint basis, string text, nint options, ref nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_options_set_block_based_table_factory")]
    public static partial void OptionsSetBlockBasedTableFactory(nint options, nint table);

    [LibraryImport(Library, EntryPoint = "rocksdb_options_set_create_if_missing")]
    public static partial void OptionsSetCreateIfMissing(nint options, byte isOn);

    [LibraryImport(Library, EntryPoint = "rocksdb_options_create_copy")]
    public static partial nint OptionsCreateCopy(nint options);

    [LibraryImport(Library, EntryPoint = "rocksdb_block_based_options_create")]
    public static partial nint TableOptionsCreate();

    [LibraryImport(Library, EntryPoint = "rocksdb_block_based_options_destroy")]
    public static partial void TableOptionsDestroy(nint table);

    [LibraryImport(Library, EntryPoint = "rocksdb_block_based_options_set_block_cache")]
    public static partial void TableOptionsSetBlockCache(nint table, nint cache);

    [LibraryImport(Library, EntryPoint = "rocksdb_cache_create_lru")]
    public static partial nint CacheCreateLru(nuint bytes);

    [LibraryImport(Library, EntryPoint = "rocksdb_open", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint Open(nint options, string path, ref nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_close")]
    public static partial void Close(nint db);

    [LibraryImport(Library, EntryPoint = "rocksdb_free")]
    public static partial void Free(nint memory);

    [LibraryImport(Library, EntryPoint = "rocksdb_property_value", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint PropertyValue(nint db, string name);

    [LibraryImport(Library, EntryPoint = "rocksdb_create_snapshot")]
    public static partial nint CreateSnapshot(nint db);

    [LibraryImport(Library, EntryPoint = "rocksdb_release_snapshot")]
    public static partial void ReleaseSnapshot(nint db, nint snapshot);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_create")]
    public static partial nint ReadOptionsCreate();

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_destroy")]
    public static partial void ReadOptionsDestroy(nint options);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_set_snapshot")]
    public static partial void ReadOptionsSetSnapshot(nint options, nint snapshot);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_set_fill_cache")]
    public static partial void ReadOptionsSetFillCache(nint options, byte isOn);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_set_iterate_lower_bound")]
    public static partial void ReadOptionsSetIterateLowerBound(nint options, byte* key, nuint length);

    [LibraryImport(Library, EntryPoint = "rocksdb_readoptions_set_iterate_upper_bound")]
    public static partial void ReadOptionsSetIterateUpperBound(nint options, byte* key, nuint length);

    [LibraryImport(Library, EntryPoint = "rocksdb_get_pinned")]
    public static partial nint GetPinned(nint db, nint options, byte[] key, nuint length, ref nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_pinnableslice_value")]
    public static partial byte* PinnedValue(nint pinned, out nuint length);

    [LibraryImport(Library, EntryPoint = "rocksdb_pinnableslice_destroy")]
    public static partial void PinnedDestroy(nint pinned);

    [LibraryImport(Library, EntryPoint = "rocksdb_create_iterator")]
    public static partial nint CreateIterator(nint db, nint options);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_destroy")]
    public static partial void IterDestroy(nint iterator);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_seek_to_first")]
    public static partial void IterSeekToFirst(nint iterator);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_seek_to_last")]
    public static partial void IterSeekToLast(nint iterator);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_next")]
    public static partial void IterNext(nint iterator);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_prev")]
    public static partial void IterPrev(nint iterator);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_valid"), SuppressGCTransition]
    public static partial byte IterValid(nint iterator);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_key"), SuppressGCTransition]
    public static partial byte* IterKey(nint iterator, out nuint length);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_value"), SuppressGCTransition]
    public static partial byte* IterValue(nint iterator, out nuint length);

    [LibraryImport(Library, EntryPoint = "rocksdb_iter_get_error")]
    public static partial void IterGetError(nint iterator, ref nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_envoptions_create")]
    public static partial nint EnvOptionsCreate();

    [LibraryImport(Library, EntryPoint = "rocksdb_sstfilewriter_create")]
    public static partial nint WriterCreate(nint environment, nint options);

    [LibraryImport(Library, EntryPoint = "rocksdb_sstfilewriter_destroy")]
    public static partial void WriterDestroy(nint writer);

    [LibraryImport(Library, EntryPoint = "rocksdb_sstfilewriter_open", StringMarshalling = StringMarshalling.Utf8)]
    public static partial void WriterOpen(nint writer, string path, ref nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_sstfilewriter_put")]
    public static partial void WriterPut(
        nint writer, byte[] key, nuint keyLength, byte[] value, nuint valueLength, ref nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_sstfilewriter_delete")]
    public static partial void WriterDelete(nint writer, byte[] key, nuint length, ref nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_sstfilewriter_finish")]
    public static partial void WriterFinish(nint writer, ref nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_ingestexternalfileoptions_create")]
    public static partial nint IngestOptionsCreate();

    [LibraryImport(Library, EntryPoint = "rocksdb_ingestexternalfileoptions_set_move_files")]
    public static partial void IngestOptionsSetMoveFiles(nint options, byte isOn);

    [LibraryImport(Library, EntryPoint = "rocksdb_ingest_external_file", StringMarshalling = StringMarshalling.Utf8)]
    public static partial void IngestExternalFile(nint db, string[] files, nuint count, nint options, ref nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_compactoptions_create")]
    public static partial nint CompactOptionsCreate();

    [LibraryImport(Library, EntryPoint = "rocksdb_compactoptions_set_bottommost_level_compaction")]
    public static partial void CompactOptionsSetBottommostLevelCompaction(nint options, byte mode);

    [LibraryImport(Library, EntryPoint = "rocksdb_compact_range_opt")]
    public static partial void CompactRangeOpt(nint db, nint options, byte[]? from, nuint fromLength, byte[]? to, nuint toLength);

    [LibraryImport(Library, EntryPoint = "rocksdb_compactoptions_set_allow_write_stall")]
    public static partial void CompactOptionsSetAllowWriteStall(nint options, byte isOn);

    [LibraryImport(Library, EntryPoint = "rocksdb_options_set_disable_auto_compactions")]
    public static partial void OptionsSetDisableAutoCompactions(nint options, int isOn);

    [LibraryImport(Library, EntryPoint = "rocksdb_set_options", StringMarshalling = StringMarshalling.Utf8)]
    public static partial void SetOptions(nint db, int count, string[] names, string[] values, ref nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_compaction_options_create")]
    public static partial nint CompactionOptionsCreate();

    [LibraryImport(Library, EntryPoint = "rocksdb_compact_files", StringMarshalling = StringMarshalling.Utf8)]
    public static partial void CompactFiles(
        nint db, nint options, string[] names, nuint count, int level, int path, ref nint created, ref nuint createdCount,
        nint job, ref nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_compact_files_output_file_names_destroy")]
    public static partial void FileNamesDestroy(nint names, nuint count);

    [LibraryImport(Library, EntryPoint = "rocksdb_wait_for_compact_options_create")]
    public static partial nint WaitOptionsCreate();

    [LibraryImport(Library, EntryPoint = "rocksdb_wait_for_compact")]
    public static partial void WaitForCompact(nint db, nint options, ref nint error);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles")]
    public static partial nint LiveFiles(nint db);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles_destroy")]
    public static partial void LiveFilesDestroy(nint files);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles_count")]
    public static partial int LiveFilesCount(nint files);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles_name")]
    public static partial nint LiveFileName(nint files, int number);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles_level")]
    public static partial int LiveFileLevel(nint files, int number);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles_size")]
    public static partial nuint LiveFileSize(nint files, int number);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles_deletions")]
    public static partial ulong LiveFileDeletions(nint files, int number);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles_smallestkey")]
    public static partial byte* LiveFileFirstKey(nint files, int number, out nuint length);

    [LibraryImport(Library, EntryPoint = "rocksdb_livefiles_largestkey")]
    public static partial byte* LiveFileLastKey(nint files, int number, out nuint length);

    [LibraryImport(Library, EntryPoint = "rocksdb_disable_manual_compaction")]
    public static partial void DisableManualCompaction(nint db);
}
