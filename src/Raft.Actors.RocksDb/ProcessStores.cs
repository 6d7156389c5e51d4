using System.Runtime.InteropServices;
using Raft.Actors.Protocol;

namespace Raft.Actors.RocksDb;

/// <summary>What the stores of a process share: their memory, and the engine, which is loaded at its first use.</summary>
internal sealed class ProcessStores
{
    private const long MaxAutomaticBytes = 4L << 30;

    /// <summary>A store has files and caches of its own, which a smaller state would not repay.</summary>
    private const long MinBufferBytes = 1 << 20;

    private static ProcessStores? _shared;

    private readonly long _bytes;
    private readonly Lazy<(RocksEngine? Engine, string? Failure)> _loaded;
    private int _replicas;

    /// <param name="bytes">The memory of all stores; 0 for a quarter of what the process may use.</param>
    public ProcessStores(long bytes)
    {
        _bytes = bytes > 0 ? bytes : Math.Min(ProcessMemory.OfProcess.HeapBytes / 4, MaxAutomaticBytes);
        _loaded = new(Load);
    }

    /// <exception cref="IOException">The library can't be loaded.</exception>
    public RocksEngine Engine => _loaded.Value.Engine ?? throw new IOException(WhyUnusable);

    public string? WhyUnusable => _loaded.Value.Failure;

    /// <summary>Half of the memory is for changes. A replica has those that it commits, and those that come meanwhile.</summary>
    public long BufferBytes => Math.Max(MinBufferBytes, _bytes / 2 / (2 * Math.Max(1, Volatile.Read(ref _replicas))));

    /// <summary>Returns those of this process. The first call sets their memory.</summary>
    public static ProcessStores Shared(long bytes) =>
        LazyInitializer.EnsureInitialized(ref _shared, () => new ProcessStores(bytes));

    public IDisposable Join()
    {
        Interlocked.Increment(ref _replicas);
        return new Share(this);
    }

    private (RocksEngine?, string?) Load()
    {
        try
        {
            var engine = new RocksEngine(_bytes / 2);
            HeapTrimmer.LeaveRoomFor(cacheBytes: _bytes / 2);
            return (engine, null);
        }
        catch (Exception e)
            when (e.GetBaseException() is DllNotFoundException or EntryPointNotFoundException or BadImageFormatException)
        {
            return (null, $"RocksDB can't be loaded on {RuntimeInformation.RuntimeIdentifier} (see docs/install.md)");
        }
    }

    private sealed class Share(ProcessStores process) : IDisposable
    {
        public void Dispose() => Interlocked.Decrement(ref process._replicas);
    }
}
