using Raft.Actors.Tables;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Collections;

/// <summary>The rows of one actor, as one handler or reader sees them.</summary>
internal interface IRowScope
{
    /// <summary>Whether changes will be stored.</summary>
    bool KeepsChanges { get; }

    /// <summary>Whether the state is written only to compare it with itself, which neither reads nor stores rows.</summary>
    bool IsHashing { get; }

    /// <summary>Whether a build with other types has written the state.</summary>
    bool HasNewShape { get; }

    /// <summary>If set, it gets the names of the stored members that the types of the elements lack, as those are read.</summary>
    ISet<string>? UnknownNames { get; set; }

    /// <summary>The elements that this code has added or changed so far.</summary>
    IEnumerable<ReadOnlyMemory<byte>> Written { get; }

    /// <summary>Whether a collection in this condition belongs to the actor.</summary>
    bool Has(CollectionHandle handle);

    /// <summary>Counts the memory of elements that were read, or takes some back.</summary>
    /// <returns>False if the process has no room for them.</returns>
    bool TryKeep(long bytes);

    /// <summary>Returns what the code gets then.</summary>
    Exception NoRoom();

    /// <summary>Returns the first rows of a range, in its direction.</summary>
    RowPage Read(KeyRange range, int count);

    /// <param name="row">The row.</param>
    /// <param name="unknown">What the row has and the type lacks; null for nothing.</param>
    /// <exception cref="ActorFailedException">The type would misread the row.</exception>
    T Decode<T>(ElementRow row, out object? unknown);

    /// <summary>Takes note of an element of an ordinary collection, and returns what its text has and its type lacks.</summary>
    /// <param name="element">The element.</param>
    /// <param name="row">Its text, and its key in a dictionary.</param>
    /// <param name="index">Its position in a list.</param>
    object? Adopt<T>(T element, ElementRow row, int? index);

    /// <summary>Returns a row without a key.</summary>
    ElementRow Encode<T>(T element, object? unknown);

    /// <summary>Returns a hash of an element's stored members; null unless changes of the state are watched.</summary>
    ulong? HashOf<T>(T element);

    /// <summary>Whether an element has computed members, which rows of release 0.5 include.</summary>
    bool HasComputed<T>();

    /// <summary>Whether an element can't change, and equals its copy.</summary>
    bool IsValue<T>();

    string NewId();

    /// <summary>Changes the rows of a collection, which has this handle from now on.</summary>
    void Write(CollectionHandle handle, IEnumerable<ElementRow> rows);
}

/// <summary>All rows of a range of keys, in order.</summary>
internal sealed record RowPage(KeyRange Keys, IReadOnlyList<ElementRow> Rows)
{
    public bool Covers(string key) => string.CompareOrdinal(key, Keys.First) >= 0 && Keys.Reaches(key);

    /// <summary>Returns the first row that is not below a key; null if there is none.</summary>
    public ElementRow? From(string key) => CountBelow(key) is var at && at < Rows.Count ? Rows[at] : null;

    /// <summary>Returns the last row that is below a key; null if there is none.</summary>
    public ElementRow? Before(string key) => CountBelow(key) is > 0 and var count ? Rows[count - 1] : null;

    private int CountBelow(string key)
    {
        var (low, high) = (0, Rows.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = string.CompareOrdinal(Rows[middle].Key, key) < 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}

/// <summary>A handler, which has the rows of its actor.</summary>
internal interface IHasRows
{
    IRowScope Rows { get; }
}
