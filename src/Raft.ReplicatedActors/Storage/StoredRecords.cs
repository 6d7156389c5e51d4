using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>
/// The records of handlers that await commands (docs/design/actors.md). Each has a row for its head, and one for each entry that
/// has added to it.
/// </summary>
/// <param name="tables">The tables of the group.</param>
internal sealed class StoredRecords(StateTables tables)
{
    /// <summary>About what a row takes besides its bytes.</summary>
    private const int Overhead = 128;

    /// <summary>The number of answers that one entry removes at most.</summary>
    private const int ExpiriesPerEntry = 64;

    private static readonly RowFormat<Row> Format = new(
        static (row, _, stored) => SnapshotRecords.Write(row, stored.Actor),
        static row => new Row(SnapshotRecords.Read(StoredActor.Parser, row)),
        static stored => SizeOf(stored.Actor.Record));

    /// <summary>By actor and id; the parts follow their head, by their numbers.</summary>
    private readonly StoredMap<Row> _rows = tables.Add(ActorTables.Records, Format);
    private readonly StoredMap<bool> _openKeys = tables.Add(ActorTables.OpenRecords, RowFormats.None);

    /// <summary>The closed records, by the end of their answers.</summary>
    private readonly StoredMap<bool> _expiries = tables.Add(ActorTables.ClosedRecords, RowFormats.None);

    /// <summary>Most records are open for a moment only, and then never touch the store. Each has a busy actor.</summary>
    private readonly Dictionary<string, StoredActor> _open = new(StringComparer.Ordinal);

    /// <summary>No answer ends before this log time.</summary>
    private long _nextExpiry;

    public long Bytes { get; private set; }

    /// <summary>The number of records that are not open.</summary>
    public long Resting { get; private set; }

    public int OpenCount => _open.Count;

    /// <summary>The open records, in order.</summary>
    public IEnumerable<(string Actor, RecordHead Head)> Open =>
        _open.OrderBy(one => one.Key, StringComparer.Ordinal).Select(one => (one.Value.Key, one.Value.Record.Head));

    public IEnumerable<StoredActor> All => _rows.In(KeyRange.All).Select(row => row.Value.Actor);

    public RecordHead? Find(string actor, ByteString id) => Find(KeyOf(actor, id));

    /// <summary>Whether an attempt of a message in an inbox has awaited a command, and has not ended.</summary>
    public bool IsOpenFor(string actor, InboxMessage message) =>
        _open.Values.Any(open => open.Key == actor && open.Record.Head.Message?.Id == message.Id);

    public IEnumerable<RecordPart> PartsOf(string actor, RecordHead head) => Enumerable.Range(0, head.Parts)
        .Select(number => RecordPart.Parser.ParseFrom(_rows[KeyOf(actor, head.Id) + RowKey.Of(number)].Actor.Record.Part));

    /// <summary>The keys of the actors that have records, from one on, in order.</summary>
    public IEnumerable<string> KeysFrom(string first)
    {
        for (var range = new KeyRange(RowKey.Of(first)); _rows.In(range).FirstOrDefault() is ({ }, var row);)
        {
            yield return row.Actor.Key;
            range = new KeyRange(RowKey.After(RowKey.Of(row.Actor.Key))!);
        }
    }

    public long BytesOf(string actor) => Bytes == 0 ? 0 : RowsOf(actor).Sum(row => SizeOf(row.Record));

    /// <summary>Returns the record as a change finds it; null if it is not the one that the leader had.</summary>
    public RecordHead? BaseOf(RecordChange change) => Find(change.Actor, change.Head.Id) switch
    {
        null => change.Head.Parts == 0 ? new RecordHead { Phase = RecordPhase.Closed } : null,
        var head => head.Parts == change.Head.Parts ? head : null,
    };

    /// <param name="change">The change, whose head this takes over.</param>
    /// <param name="former">What <see cref="BaseOf"/> has returned.</param>
    /// <param name="now">The log time.</param>
    public void Apply(RecordChange change, RecordHead former, TimeSpan now)
    {
        var (key, head) = (KeyOf(change.Actor, change.Head.Id), change.Head);
        if (head.Answer.IsEmpty) (head.Answer, head.Owner) = (former.Answer, former.Owner);
        head.AnswerUntil = change.AnswerFor == 0 ? former.AnswerUntil
            : change.AnswerFor < 0 ? long.MaxValue
            : (long)now.TotalMilliseconds + change.AnswerFor;
        head.Bytes = former.Bytes;
        if (!former.Id.IsEmpty) RemoveHead(key, former);
        if (head.Phase == RecordPhase.Closed)
        {
            Close(change.Actor, head, now);
            return;
        }

        var row = new RecordRow { Id = head.Id, Number = head.Parts++, Part = change.Part.ToByteString() };
        head.Bytes += SizeOf(row);
        Restore(new StoredActor { Key = change.Actor, Record = row });
        Restore(new StoredActor { Key = change.Actor, Record = new RecordRow { Head = head } });
    }

    /// <summary>No attempt follows. An open record is left to its handler.</summary>
    /// <returns>What must be released.</returns>
    public IReadOnlyList<ReleasedCall> Drop(string actor, RecordHead head, TimeSpan now)
    {
        if (head.Phase == RecordPhase.Open) return [];
        RemoveHead(KeyOf(actor, head.Id), head);
        Close(actor, head, now);
        return head.Owed;
    }

    /// <summary>The handler that has awaited a command sends it no more. If that is in the inbox, it stays there.</summary>
    /// <param name="actor">The callee.</param>
    /// <param name="id">Its record.</param>
    /// <param name="now">The log time.</param>
    /// <param name="park">Puts it into the inbox if it has failed half done; null if its caller answers for that.</param>
    /// <returns>What must be released.</returns>
    public IReadOnlyList<ReleasedCall> OnForsaken(string actor, ByteString id, TimeSpan now, Action<InboxMessage>? park)
    {
        if (Find(actor, id) is not { } former) return [];
        var head = new RecordHead(former) { AnswerUntil = 0, IfUnheeded = null };
        if (former.IfUnheeded is { } parked && park is not null)
        {
            head.Message = new InboxMessage { Id = parked.Id, Lane = parked.Lane };
            park(parked);
        }

        RemoveHead(KeyOf(actor, id), former);
        Restore(new StoredActor { Key = actor, Record = new RecordRow { Head = head } });
        return head.Message is null ? Drop(actor, head, now) : [];
    }

    public void Expire(TimeSpan now)
    {
        for (var i = 0; i < ExpiriesPerEntry && _nextExpiry <= now.TotalMilliseconds; i++)
        {
            var first = _expiries.KeysIn(KeyRange.All).FirstOrDefault();
            _nextExpiry = first is null ? long.MaxValue : RowKey.NumberIn(first);
            if (_nextExpiry > now.TotalMilliseconds) return;
            var key = first![RowKey.NumberLength..];
            RemoveHead(key, Find(key)!);
        }
    }

    /// <summary>Removes the rows of an actor that moves to another group, and returns copies of them.</summary>
    public StoredActor[] Take(string actor)
    {
        StoredActor[] rows = Bytes == 0 ? [] : [.. RowsOf(actor)];
        foreach (var head in rows.Select(row => row.Record.Head).OfType<RecordHead>())
        {
            RemoveHead(KeyOf(actor, head.Id), head);
            RemoveParts(actor, head);
        }

        return Array.ConvertAll(rows, row => row.Clone());
    }

    /// <summary>Adds a row, which must not change afterwards.</summary>
    public void Restore(StoredActor row)
    {
        Bytes += SizeOf(row.Record);
        if (row.Record.Head is not { } head)
        {
            _rows.Set(KeyOf(row.Key, row.Record.Id) + RowKey.Of(row.Record.Number), new Row(row));
            return;
        }

        var key = KeyOf(row.Key, head.Id);
        _rows.Set(key, new Row(row));
        if (head.Phase == RecordPhase.Open)
        {
            _open[key] = row;
            _openKeys.Set(key, true);
            return;
        }

        Resting++;
        if (head.Phase != RecordPhase.Closed) return;
        _expiries.Set(RowKey.Of(head.AnswerUntil) + key, true);
        _nextExpiry = Math.Min(_nextExpiry, head.AnswerUntil);
    }

    public void Summarize(Totals totals) => (totals["record bytes"], totals["resting records"]) = (Bytes, Resting);

    public void Resume(Totals totals)
    {
        (Bytes, Resting, _nextExpiry) = (totals["record bytes"], totals["resting records"], 0);
        _open.Clear();
        foreach (var key in _openKeys.KeysIn(KeyRange.All).ToArray()) _open[key] = _rows[key].Actor;
    }

    public IStateCapture Capture() => _rows.Capture();

    private static string KeyOf(string actor, ByteString id) => RowKey.Of(actor) + Convert.ToHexString(id.Span);

    private static int SizeOf(RecordRow row) =>
        Overhead + row.Part.Length
        + (row.Head is { } head ? head.Answer.Length + (Overhead * head.Owed.Count) + (head.IfUnheeded?.Call.Length ?? 0) : 0);

    private RecordHead? Find(string key) =>
        (_open.GetValueOrDefault(key) ?? (Resting > 0 ? _rows.Find(key)?.Actor : null))?.Record.Head;

    private IEnumerable<StoredActor> RowsOf(string actor) =>
        _rows.In(KeyRange.WithPrefix(RowKey.Of(actor))).Select(row => row.Value.Actor);

    /// <summary>Removes the parts of a record whose head is gone, and keeps its answer if somebody may ask for it.</summary>
    private void Close(string actor, RecordHead head, TimeSpan now)
    {
        RemoveParts(actor, head);
        if (head.AnswerUntil <= now.TotalMilliseconds) return;
        var closed = new RecordHead { Id = head.Id, Phase = RecordPhase.Closed };
        (closed.Answer, closed.AnswerUntil, closed.Owner) = (head.Answer, head.AnswerUntil, head.Owner);
        Restore(new StoredActor { Key = actor, Record = new RecordRow { Head = closed } });
    }

    private void RemoveParts(string actor, RecordHead head)
    {
        var key = KeyOf(actor, head.Id);
        for (var number = 0; number < head.Parts; number++) _rows.RemoveAdded(key + RowKey.Of(number));
        Bytes -= head.Bytes;
    }

    private void RemoveHead(string key, RecordHead head)
    {
        Bytes -= SizeOf(new RecordRow { Head = head });
        _rows.RemoveAdded(key);
        if (_open.Remove(key)) _openKeys.RemoveAdded(key);
        else Resting--;
        if (head.Phase == RecordPhase.Closed) _expiries.RemoveAdded(RowKey.Of(head.AnswerUntil) + key);
    }

    private readonly record struct Row(StoredActor Actor);
}
