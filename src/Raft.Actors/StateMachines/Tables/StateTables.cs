using Raft.Actors.StateMachines;
using Raft.Actors.Stores;

namespace Raft.Actors.Tables;

/// <summary>
/// The tables in which a state machine keeps whatever can grow (docs/design/state-store.md). They work without a store, and the
/// state machine never learns whether the runtime has attached one. Only the state machine's actor uses them.
/// </summary>
internal sealed class StateTables
{
    /// <summary>
    /// Tables from this number on are indexes, which follow from the others. A snapshot ends with the rows of those others, in
    /// the order of their numbers. Number 0 and the <see cref="OwnTables"/> are the runtime's.
    /// Stores contain the numbers, so they never change.
    /// </summary>
    public const byte FirstIndex = 64;

    private readonly List<ITable> _tables = [];

    /// <summary>The store with the committed rows; null if all rows are in memory.</summary>
    public GuardedStore? Store { get; private set; }

    /// <summary>Learns that the tables have given up their store.</summary>
    public Action? Cleared { get; set; }

    public RowCache Cache { get; } = new();

    /// <summary>Whether rows were removed since the tables were last frozen for a commit.</summary>
    public bool HasRemovals { get; set; }

    /// <summary>Whether the state machine has had a row since the tables were cleared.</summary>
    public bool HasStateRows => _tables.Exists(table => table is { Number: < FirstIndex, MayHaveRows: true });

    /// <summary>About the memory of the rows that are not committed.</summary>
    public long BufferedBytes
    {
        get
        {
            var bytes = 0L;
            foreach (var table in _tables) bytes += table.BufferedBytes;
            return bytes;
        }
    }

    /// <summary>Adds a table while the state machine is created.</summary>
    public StoredMap<TValue> Add<TValue>(int number, RowFormat<TValue> format)
        where TValue : struct
    {
        var table = new StoredMap<TValue>(this, checked((byte)number), format);
        _tables.Insert(_tables.FindLastIndex(other => other.Number < number) + 1, table);
        return table;
    }

    /// <summary>Removes all rows and gives up the store, because a snapshot replaces them.</summary>
    public void Clear()
    {
        Store = null;
        Cleared?.Invoke();
        Cache.Clear();
        foreach (var table in _tables) table.Clear();
    }

    public void Attach(IOrderedStore store)
    {
        Store = new GuardedStore(store);
        foreach (var table in _tables) table.OnAttached();
    }

    /// <summary>Returns the rows that are not committed, in constant time.</summary>
    public FrozenTables Freeze() => new([.. _tables.Select(table => table.Freeze())]);
}

/// <summary>The rows of all tables that were not committed at one moment.</summary>
internal sealed class FrozenTables(IFrozenTable[] tables)
{
    /// <inheritdoc cref="IFrozenTable.Changes"/>
    public IEnumerable<StoreChange> Changes => tables.SelectMany(table => table.Changes);

    /// <inheritdoc cref="IFrozenTable.Release"/>
    public void Release(bool areStored)
    {
        foreach (var table in tables) table.Release(areStored);
    }
}

/// <summary>
/// Reads a store for a state machine, and remembers the first failure. The state machine may catch the exception and go on
/// without a row, so its actor looks here before it lets anything out.
/// </summary>
internal sealed class GuardedStore(IOrderedStore store) : IStoreReader
{
    public StateLostException? Failure { get; private set; }

    public byte[]? Get(byte[] key) => Guard(key, static (store, key) => store.Get(key));

    public StorePage Scan(StoreScan scan) => Guard(scan, static (store, scan) => store.Scan(scan));

    public IStoreView OpenView() => new View(this, store.OpenView());

    private TResult Guard<TRequest, TResult>(
        TRequest request, Func<IStoreReader, TRequest, TResult> read, IStoreReader? view = null)
    {
        try
        {
            return read(view ?? store, request);
        }
        catch (IOException e)
        {
            throw Failure ??= StateLostException.OfStore(e);
        }
    }

    private sealed class View(GuardedStore owner, IStoreView view) : IStoreView
    {
        public byte[]? Get(byte[] key) => owner.Guard(key, static (store, key) => store.Get(key), view);

        public StorePage Scan(StoreScan scan) => owner.Guard(scan, static (store, scan) => store.Scan(scan), view);

        public void Dispose() => view.Dispose();
    }
}
