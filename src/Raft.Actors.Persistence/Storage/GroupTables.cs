using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Tables;

namespace Raft.Actors.Persistence.Storage;

/// <summary>The tables of one group, and the index of its events' tags.</summary>
internal sealed class GroupTables
{
    private const int Count = 4;

    /// <summary>By tag and the event's id.</summary>
    private readonly StoredMap<bool> _tags;

    public GroupTables()
    {
        All = [.. Enumerable.Range(0, Count).Select(position => new Table(State, position))];
        _tags = State.Add(StateTables.FirstIndex + Count, RowFormats.None);
    }

    public StateTables State { get; } = new();

    /// <summary>The tables in the order of a snapshot.</summary>
    public Table[] All { get; }

    public Table Ids => All[0];

    public Table Events => All[1];

    public Table Snapshots => All[2];

    public Table Parts => All[3];

    public void Tag(long id, Event stored)
    {
        for (var i = 0; i < stored.Tags.Count; i++) _tags.Set(RowKey.Of(stored.Tags[i]) + RowKey.Of(id), true);
    }

    public void Untag(long id, Event stored)
    {
        foreach (var tag in stored.Tags) _tags.Remove(RowKey.Of(tag) + RowKey.Of(id));
    }

    public IEnumerable<Row> Tagged(string tag, long after, long to) =>
        IdsAt(Table.Between(RowKey.Of(tag), after, to).After(RowKey.Of(tag) + RowKey.Of(after))).Select(Events.Get);

    /// <summary>Returns the position before the newest events, of a tag or of all.</summary>
    public long BeforeLast(int events, string? tag) =>
        (tag is null ? Events.NewestIds : IdsAt(KeyRange.WithPrefix(RowKey.Of(tag)) with { IsDescending = true }))
            .Skip(events).FirstOrDefault();

    public void Summarize(Totals totals)
    {
        for (var i = 0; i < Count; i++) totals[$"bytes {i}"] = All[i].Bytes;
    }

    public void Resume(Totals totals)
    {
        for (var i = 0; i < Count; i++) All[i].Bytes = totals[$"bytes {i}"];
    }

    public void Clear()
    {
        State.Clear();
        foreach (var table in All) (table.LastId, table.Bytes) = (0, 0);
    }

    private IEnumerable<long> IdsAt(KeyRange tags) => _tags.KeysIn(tags).Select(RowKey.LastNumberIn);
}
