namespace Raft.Actors.Stores;

/// <summary>
/// Where one replica keeps its state stores. It uses one at a time: a snapshot is restored into a new one, so that the journal
/// alone decides which one counts. Any thread may use the folder.
/// </summary>
internal interface IStoreFolder
{
    /// <summary>Whether the stores last as long as the journal, so that it needs no copy of the state.</summary>
    bool IsDurable { get; }

    /// <summary>Why this process can have no stores, as a clause; null if it can. The first call may load the engine.</summary>
    string? WhyUnusable { get; }

    /// <summary>How many bytes of changes the replica may keep in memory. That falls as the process gets more replicas.</summary>
    long BufferBytes { get; }

    /// <summary>Changes of this size don't wait for the buffer to fill, because a start would apply them again.</summary>
    long TailBytes { get; }

    /// <summary>The size of the disk, and how much of it is free, in bytes.</summary>
    (long Total, long Free) Space { get; }

    /// <summary>The replica's part of what all states on the disk may take.</summary>
    DiskBudget.Share Budget { get; }

    /// <summary>The time between two passes that read a whole store to find damage.</summary>
    TimeSpan ScrubPause { get; }

    /// <summary>The stores on the disk that are not open. It does not fail.</summary>
    IReadOnlyList<long> ClosedIds { get; }

    /// <summary>Those that the replica neither uses nor knows to be superseded, for the doctor.</summary>
    IReadOnlyList<long> Unused { get; set; }

    /// <summary>Counts the replica among those that share the process's memory, until the result is disposed.</summary>
    IDisposable Join();

    /// <summary>Creates an empty store, in place of one with the same id.</summary>
    /// <exception cref="IOException">It can't be created.</exception>
    IOrderedStore Create(long id);

    /// <summary>Opens a store; null if it does not exist.</summary>
    /// <exception cref="DamagedStoreException">It is damaged.</exception>
    /// <exception cref="IOException">It can't be opened now.</exception>
    IOrderedStore? Open(long id);

    /// <summary>Returns where a store is and how large, for the operator. It does not fail.</summary>
    StoreFiles FilesOf(long id);

    /// <summary>Notes on the disk that a store has entries which a journal lacked. It does not fail.</summary>
    void Pin(long id);

    /// <summary>Returns whether <see cref="Pin"/> was called for a store, in any process.</summary>
    bool IsPinned(long id);

    /// <summary>Deletes a store unless it is open. It does not wait for the disk, and does not fail.</summary>
    /// <returns>Whether it has done so.</returns>
    bool Delete(long id);

    /// <summary>Runs work that waits for the disk away from the actors.</summary>
    /// <param name="work">The work.</param>
    /// <param name="then">Learns on any thread that it has ended, and gets its exception if it has thrown one.</param>
    void Run(Action work, Action<Exception?> then);
}

/// <summary>The folder of one store, and its size in bytes.</summary>
internal readonly record struct StoreFiles(string Path, long Bytes);

/// <summary>Tells an engine where the stores of a replica are.</summary>
/// <param name="Path">Their folder; null for a temporary one.</param>
/// <param name="CacheBytes">The memory of all stores of the process; 0 to follow its limit.</param>
internal sealed record StorePlace(string? Path, long CacheBytes)
{
    /// <inheritdoc cref="IStoreFolder.IsDurable"/>
    public bool IsDurable { get; init; }

    /// <inheritdoc cref="IStoreFolder.Budget"/>
    public DiskBudget.Share Budget { get; init; } = new(new DiskBudget());

    /// <summary>Whether changes stay in memory, so that a store is only ever read.</summary>
    public bool IsOff { get; init; }
}
