using System.Buffers;
using Raft.Actors.StateMachines;
using Raft.Actors.Stores;

namespace Raft.Actors.Tables;

/// <summary>What <see cref="StateTables"/> needs of a table, whatever its values are.</summary>
internal interface ITable
{
    /// <summary>The first byte of its keys in the store.</summary>
    byte Number { get; }

    /// <summary>About the memory of the rows that are not committed.</summary>
    long BufferedBytes { get; }

    bool MayHaveRows { get; }

    IFrozenTable Freeze();

    void Clear();

    /// <summary>There is a store from now on, which may have rows of the table.</summary>
    void OnAttached();
}

/// <summary>The rows of a table that were not committed at one moment.</summary>
internal interface IFrozenTable
{
    /// <summary>The rows, in order. Any thread may read them.</summary>
    IEnumerable<StoreChange> Changes { get; }

    /// <summary>They are no longer read. Only the state machine's actor may say so.</summary>
    /// <param name="areStored">Whether the store has them now.</param>
    void Release(bool areStored);
}

/// <inheritdoc cref="IFrozenTable"/>
internal sealed class FrozenTable<TValue>(StoredMap<TValue> map, RowLayer<TValue>[] layers, RowFormat<TValue> format)
    : IFrozenTable
    where TValue : struct
{
    public RowFormat<TValue> Format => format;

    public IEnumerable<StoreChange> Changes
    {
        get
        {
            var buffer = new ArrayBufferWriter<byte>();
            foreach (var (key, value, _) in Over(view: null))
            {
                buffer.ResetWrittenCount();
                if (value is { } there) format.Write(buffer, key, there);
                yield return new StoreChange(RowKey.Encode(map.Number, key), value is null ? null : buffer.WrittenSpan.ToArray());
            }
        }
    }

    /// <summary>Returns the rows together with those of a view of the store, if there is one.</summary>
    public IEnumerable<MergedRow<TValue>> Over(IStoreView? view) =>
        RowMerge.Of(layers, view is null ? null : RowMerge.Scan(view, map.Number, KeyRange.All, isBulk: true), KeyRange.All);

    public void Release(bool areStored) => map.Unpin(layers, areStored);
}

/// <summary>Writes a table as it was at one moment.</summary>
/// <typeparam name="TValue">The type of the values.</typeparam>
/// <param name="frozen">Its rows in memory.</param>
/// <param name="view">The store; null if there is none. It may contain some of those rows already, but no later ones.</param>
internal sealed class TableCapture<TValue>(FrozenTable<TValue> frozen, IStoreView? view) : IStateCapture
    where TValue : struct
{
    private readonly IEnumerator<MergedRow<TValue>> _rows = frozen.Over(view).Where(static row => row.Exists).GetEnumerator();
    private bool _hasNext;
    private bool _isDisposed;

    public bool WriteNext(IBufferWriter<byte> snapshot, int bytes)
    {
        for (var written = 0L; _hasNext || (_hasNext = _rows.MoveNext()); _hasNext = false)
        {
            if (written >= bytes) return true;
            var (key, value, stored) = _rows.Current;
            if (value is { } there) frozen.Format.Write(snapshot, key, there);
            else snapshot.Write(stored);
            written += stored?.Length ?? key.Length + frozen.Format.SizeOf(value!.Value);
        }

        return false;
    }

    public void Dispose()
    {
        if (_isDisposed) return;
        _isDisposed = true;
        _rows.Dispose();
        view?.Dispose();
        frozen.Release(areStored: false);
    }
}
