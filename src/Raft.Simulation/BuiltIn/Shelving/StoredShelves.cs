using System.Text.Json;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Ordering;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.Simulation.Shelving;

/// <summary>Tells a state of a shelf from all others.</summary>
internal readonly record struct ShelfMark(int Number, int Checksum)
{
    public int Level => Number % 5;

    public static ShelfMark Of(ShelfState state) => new(state.Number, state.SumUp());
}

/// <summary>Reads the shelves of a replica from its tables, without the code that handlers and indexes use.</summary>
internal sealed class StoredShelves(ActorStore store)
{
    private readonly Stored[] _all = [.. store.Actors.All.Select(actor => Read(store, actor.Key, actor.Record))];

    public IEnumerable<(string Name, ShelfMark Mark)> Marks => _all.Select(shelf => (shelf.Name, shelf.Mark));

    /// <summary>Says how the rows differ from what the states say, as a clause; null if they don't.</summary>
    public string? ProblemOfRows() =>
        Array.Find(_all, shelf => ShelfState.ChecksumOf(shelf.Weights) != shelf.Mark.Checksum) is { } wrong
            ? $"{wrong.Name} has other boxes than its last command has left: {string.Join(", ", wrong.Weights)}"
        : store.Rows.HasDropped || store.Rows.In(KeyRange.All).Count() == _all.Sum(shelf => shelf.Rows) ? null
        : "it has rows that belong to no shelf";

    /// <summary>Says how an index of any build differs from a recomputation, as a clause; null if none does.</summary>
    public string? ProblemOfIndexes()
    {
        foreach (var (build, index) in ((ShelfBuild[])[ShelfBuild.Plain, ShelfBuild.Rows])
            .SelectMany(build => build.Indexes.All, (build, index) => (build, index)))
        {
            var seen = Array.FindAll(_all, shelf => IndexEntries.Of(shelf.Entries, index.Id).Any());
            var expected = seen.SelectMany(
                shelf => ValuesOf(shelf, build, index.Name), (shelf, value) => index.Id + SortKeys.Of(value) + shelf.Name);
            var rows = store.Actors.Indexes.In(KeyRange.WithPrefix(index.Id)).Select(row => row.Key);
            if (!rows.SequenceEqual(expected.Order(StringComparer.Ordinal))) return $"the rows of {index.Title} are others";
            if (store.Actors.Indexes.SeenBy(ShelfBuild.Kind, index.Id) != seen.Length) return $"{index.Title} is miscounted";
        }

        return null;
    }

    private static IEnumerable<int> ValuesOf(Stored shelf, ShelfBuild build, string index) => index switch
    {
        nameof(ShelfState.Level) => [shelf.Mark.Level],
        nameof(RowShelfState.Load) => [build == ShelfBuild.Plain ? shelf.Weights.Length : shelf.Weights.Sum()],
        _ => shelf.Weights.Distinct(),
    };

    private static Stored Read(ActorStore store, string key, ActorRecord record)
    {
        var state = JsonElement.Parse(record.State.Span);
        var list = state.GetProperty(nameof(RowShelfState.Boxes));
        var handle = list.ValueKind == JsonValueKind.String ? CollectionHandle.Parse(list.GetString()!) : null;
        var boxes = handle is { } stored
            ? store.Rows.In(KeyRange.WithPrefix(stored.Id)).Select(row => JsonElement.Parse(row.Value.Span))
            : list.EnumerateArray();
        int[] weights = [.. boxes.Select(box => box.GetProperty(nameof(Box.Weight)).GetInt32())];
        var mark = new ShelfMark(
            state.GetProperty(nameof(ShelfState.Number)).GetInt32(), state.GetProperty(nameof(ShelfState.Checksum)).GetInt32());
        return new Stored(ActorKey.Parse(key).Name, mark, weights, handle?.Count ?? 0, record.Indexed);
    }

    private sealed record Stored(string Name, ShelfMark Mark, int[] Weights, int Rows, string[]? Entries);
}
