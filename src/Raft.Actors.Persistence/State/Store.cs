using System.Buffers;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Persistence.Storage;
using Raft.Actors.StateMachines;
using LogIndex = Raft.Actors.Protocol.LogIndex;

namespace Raft.Actors.Persistence.State;

/// <summary>The state of one group. A restored one gets a new object, on the same tables.</summary>
internal sealed class Store
{
    private readonly Uploads _uploads;
    private readonly StoredEvents _events;
    private readonly StoredSnapshots _snapshots;
    private int _groups;
    private long _index;

    public Store(GroupTables tables)
    {
        Tables = tables;
        _uploads = new Uploads(Tables.Parts);
        (_events, _snapshots) = (new StoredEvents(Tables, _uploads), new StoredSnapshots(Tables.Snapshots, _uploads));
    }

    public GroupTables Tables { get; }

    /// <summary>Learns of each append that is stored.</summary>
    public Action<Append>? Appended { get; init; }

    public Results Apply(CommandContext context, Command command)
    {
        // Consumers hold offsets of events that a restore has lost. New events must come after those (hazard 38).
        var gap = context.Index.Value - _index;
        if (gap >= new LogIndex(_index).GapToNextHistory) Tables.Events.LastId += gap;
        _index = context.Index.Value;
        _uploads.Expire(context.Time);
        var results = new Results();
        foreach (var operation in command.Operations) results.Operations.Add(Apply(operation, context.Time));
        return results;
    }

    public Page Answer(Request request) => request.KindCase switch
    {
        Request.KindOneofCase.Read => _events.Read(request.Read),
        Request.KindOneofCase.Snapshot => new Page { Rows = { _snapshots.Matching(request.Snapshot).Take(1) } },
        Request.KindOneofCase.Part =>
            new Page { Rows = { Tables.Parts.Of(request.Part.Upload, request.Part.Number, request.Part.Number) } },
        _ => throw new FormatException("This version does not know the query."),
    };

    public IStateCapture Capture() => new JoinedCapture([CaptureHead(), .. Tables.All.Select(table => table.Capture())]);

    public IStateCapture CaptureHead() => JoinedCapture.Of(new Record
    {
        Header = new Header
        {
            Groups = _groups,
            Index = _index,
            LastIds = { Tables.All.Select(table => table.LastId) },
            Uploads = { _uploads.Pending.Select(upload => new PendingUpload { Id = upload.Key, Time = upload.Value.Ticks }) },
        },
    });

    /// <summary>Adds the complete records among the next bytes of a snapshot.</summary>
    public void Restore(ref ReadOnlySequence<byte> snapshot)
    {
        while (SnapshotRecords.TryRead(Record.Parser, ref snapshot, out var record))
        {
            if (record.Header is { } header) Restore(header);
            if (record.Row is not { } row) continue;
            var table = Tables.All[record.Table];
            table.Insert(row.Id, row.Owner, row.Number, row.Body);
            if (table == Tables.Events) Tables.Tag(row.Id, Event.Parser.ParseFrom(row.Body));
        }
    }

    private void Restore(Header header)
    {
        (_groups, _index) = (header.Groups, header.Index);
        foreach (var (table, id) in Tables.All.Zip(header.LastIds)) table.LastId = id;
        foreach (var upload in header.Uploads) _uploads.Pending.Add(upload.Id, TimeSpan.FromTicks(upload.Time));
    }

    private Result Apply(Operation operation, TimeSpan now) => operation.KindCase switch
    {
        Operation.KindOneofCase.Append => Append(operation.Append),
        Operation.KindOneofCase.UploadedAppend => AppendUploaded(operation.UploadedAppend),
        Operation.KindOneofCase.Open when operation.Open > 0 =>
            new Result { Outcome = Outcome.Done, Value = _groups > 0 ? _groups : _groups = operation.Open },
        Operation.KindOneofCase.Part => new Result { Outcome = _uploads.Add(operation.Part, now) },
        Operation.KindOneofCase.SaveSnapshot => new Result { Outcome = _snapshots.Save(operation.SaveSnapshot) },
        Operation.KindOneofCase.DeleteEvents => new Result { Outcome = _events.Delete(operation.DeleteEvents) },
        Operation.KindOneofCase.DeleteSnapshots => new Result { Outcome = _snapshots.Delete(operation.DeleteSnapshots) },
        _ => new Result(),
    };

    private Result Append(Append append)
    {
        var result = _events.Append(append);
        if (result.Outcome == Outcome.Done) Appended?.Invoke(append);
        return result;
    }

    private Result AppendUploaded(Upload upload)
    {
        if (upload.Parts > 2 * Limits.AtomicWrite / Limits.Part) return new Result();
        if (!_uploads.IsComplete(upload)) return new Result { Outcome = Outcome.PartsMissing };
        var append = Protocol.Append.Parser.ParseOrNull(_uploads.Read(upload));
        _uploads.Delete(upload.Id);
        return append is null ? new Result() : Append(append);
    }
}
