using Google.Protobuf;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Persistence.Storage;

namespace Raft.Actors.Persistence.State;

/// <summary>The events of a group, and the highest sequence number of each persistence id.</summary>
internal sealed class StoredEvents(GroupTables tables, Uploads uploads)
{
    private const int MaxCached = 32_768;
    private const int MaxPageRows = 2000;

    /// <summary>Part of the log's meaning: all nodes must delete the same events for a command.</summary>
    private const int MaxDeleted = 1000;

    private readonly Dictionary<string, long> _highest = new(StringComparer.Ordinal);

    /// <summary>Where the last deletions of some ids ended. A search from the start would pass over all deleted events.</summary>
    private readonly Dictionary<string, long> _deletedTo = new(StringComparer.Ordinal);

    /// <summary>Returns 0 for an unknown persistence id.</summary>
    public long HighestOf(string id) => _highest.TryGetValue(id, out var highest) ? highest
        : tables.Ids.Find(id, 0) is { } row && Floor.Parser.ParseFrom(row.Body).SequenceNr is var floor
            ? Math.Max(floor, tables.Events.HighestOf(id, from: floor))
        : 0;

    /// <summary>
    /// Stores all events or none. A writer that has missed a write names a sequence number that is taken, and is refused. A gap
    /// is allowed, because an actor may continue from a snapshot of another store.
    /// </summary>
    public Result Append(Append append)
    {
        var id = append.PersistenceId;
        if (!IsOrdered(append)) return new Result();
        var highest = HighestOf(id);
        if (append.After < highest) return new Result { Outcome = Outcome.Conflict, Value = highest };
        if (!append.Events.All(added => uploads.IsComplete(added.Payload?.Upload)))
            return new Result { Outcome = Outcome.PartsMissing };
        if (highest == 0) tables.Ids.Add(id, 0, ByteString.Empty);
        foreach (var added in append.Events)
        {
            tables.Tag(tables.Events.Add(id, added.SequenceNr, added.ToByteString()), added);
            uploads.Take(added.Payload?.Upload);
        }

        if (append.Events is not [.., var last] || last.SequenceNr < append.Through) SetFloor(id, append.Through);
        if (_highest.Count == MaxCached) _highest.Clear();
        _highest[id] = append.Through;
        return new Result { Outcome = Outcome.Done, Value = tables.Events.LastId };
    }

    /// <summary>Deletes the oldest events, and only so many that other commands need not wait long.</summary>
    public Outcome Delete(DeleteEvents delete)
    {
        var id = delete.PersistenceId;
        var rows = tables.Events.Of(id, _deletedTo.GetValueOrDefault(id), delete.To).Take(MaxDeleted).UpTo(16 * Limits.Part);
        if (rows.Count == 0) return Outcome.Done;
        SetFloor(id, HighestOf(id));
        if (_deletedTo.Count == MaxCached) _deletedTo.Clear();
        _deletedTo[id] = rows[^1].Number;
        foreach (var row in rows)
        {
            var stored = Event.Parser.ParseFrom(row.Body);
            tables.Events.Delete(row);
            tables.Untag(row.Id, stored);
            uploads.Delete(stored.Payload?.Upload?.Id);
        }

        return tables.Events.Of(id, rows[^1].Number, delete.To).Any() ? Outcome.Unfinished : Outcome.Done;
    }

    public Page Read(Read read)
    {
        var tag = read.Selection == Selection.ByTag ? read.Name : null;
        var after = read.Last > 0 ? tables.BeforeLast(read.Last, tag) : read.After;
        var (end, found) = read.Selection switch
        {
            Selection.AllEvents => (tables.Events.LastId, tables.Events.After(after, read.To)),
            Selection.ByTag => (tables.Events.LastId, tables.Tagged(read.Name, after, read.To)),
            Selection.ByPersistenceId => (HighestOf(read.Name), tables.Events.Of(read.Name, after + 1, read.To)),
            Selection.PersistenceIds => (tables.Ids.LastId, tables.Ids.After(after, read.To)),
            _ => throw new FormatException("This version does not know the query."),
        };

        var max = (int)Math.Clamp(read.Max, 1, MaxPageRows);
        var rows = found.Take(max).UpTo(Limits.Part);
        var isFull = rows.Count == max || rows.Sum(row => row.CalculateSize()) >= Limits.Part;
        var position = !isFull ? Math.Max(after, Math.Min(read.To, end))
            : read.Selection == Selection.ByPersistenceId ? rows[^1].Number
            : rows[^1].Id;
        return new Page { Rows = { rows }, Position = position, End = end };
    }

    private static bool IsOrdered(Append append)
    {
        var previous = append.After;
        foreach (var added in append.Events)
        {
            if (added.SequenceNr <= previous) return false;
            previous = added.SequenceNr;
        }

        return append.After >= 0 && append.Through > append.After && previous <= append.Through;
    }

    private void SetFloor(string id, long sequenceNr)
    {
        var row = tables.Ids.Find(id, 0)!;
        tables.Ids.Delete(row);
        tables.Ids.Insert(row.Id, id, 0, new Floor { SequenceNr = sequenceNr }.ToByteString());
    }
}

/// <summary>Limits what is read at once.</summary>
internal static class RowLimits
{
    /// <summary>Returns the rows up to the one with which they reach a size.</summary>
    public static List<Row> UpTo(this IEnumerable<Row> rows, int bytes)
    {
        var taken = new List<Row>();
        foreach (var row in rows)
        {
            taken.Add(row);
            if ((bytes -= row.CalculateSize()) <= 0) break;
        }

        return taken;
    }
}
