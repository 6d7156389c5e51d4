using System.Text.Json;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage.Rows;

/// <summary>Shows the rows of a state as they are stored, without the program's types.</summary>
internal static class RowPreview
{
    private const int MaxRows = 20;
    private const int MaxBytes = 64 << 10;

    /// <summary>Returns a state with all its elements, for the checks of a simulation.</summary>
    public static ReadOnlyMemory<byte> Whole(ActorRecord record, CollectionRows rows)
    {
        if (record.Rows is null) return record.State;
        var handles = CollectionHandle.In(record.State.Span, id => record.Rows.Collections.Any(one => one.Id == id));
        return CollectionHandle.Replace(record.State.Span, handles.Select(one => (one.Place, Show(one.Handle))));

        Action<Utf8JsonWriter> Show(CollectionHandle handle) =>
            json => handle.Write(json, rows.In(KeyRange.WithPrefix(handle.Id)));
    }

    /// <summary>Returns a state with the size and the last elements of each collection, for operators.</summary>
    public static ReadOnlyMemory<byte> Of(ActorRecord record, CollectionRows rows)
    {
        if (record.Rows is null) return record.State;
        var (sizes, left) = (record.Rows.Collections.ToDictionary(one => one.Id, one => one.Bytes), (long)MaxBytes);
        var handles = CollectionHandle.In(record.State.Span, sizes.ContainsKey);
        return CollectionHandle.Replace(record.State.Span, handles.Select(one => (one.Place, Show(one.Handle))));

        Action<Utf8JsonWriter> Show(CollectionHandle handle) => json =>
        {
            var last = rows.In(KeyRange.WithPrefix(handle.Id) with { IsDescending = true }).Take(left > 0 ? MaxRows : 0);
            json.WriteStartObject();
            json.WriteNumber("$count", handle.Count);
            json.WriteNumber("$bytes", sizes[handle.Id]);
            json.WritePropertyName("$last");
            handle.Write(json, last.TakeWhile(row => (left -= row.CalculateSize()) > 0).Reverse());
            json.WriteEndObject();
        };
    }
}
