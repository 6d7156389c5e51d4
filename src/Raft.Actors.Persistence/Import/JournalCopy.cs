using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Import;

/// <summary>
/// One run of an import. An envelope lacks the manifest and the writer, and a replay lacks the tags and the order, so each event
/// is read in both ways. Commands go one at a time: what is copied of an actor is always the beginning of its events.
/// </summary>
internal sealed class JournalCopy(ExtendedActorSystem system, SourcePlugins source, bool maySerialize, CancellationToken token)
{
    private readonly PersistenceGroups _groups = PersistenceGroups.Of(system);
    private readonly string? _serializer = Payloads.SerializerOf(system, PersistenceGroups.Journal);
    private readonly ParallelOptions _parallel = new() { MaxDegreeOfParallelism = 16, CancellationToken = token };

    /// <summary>The highest sequence number in the Raft journal, of each persistence id so far.</summary>
    private readonly ConcurrentDictionary<string, long> _copied = new(StringComparer.Ordinal);

    /// <returns>The number of events that were not there yet.</returns>
    public async Task<int> CopyEventsAsync(EventEnvelope[] page)
    {
        var read = new ConcurrentDictionary<(string, long), IPersistentRepresentation>();
        await Parallel.ForEachAsync(page.GroupBy(envelope => envelope.PersistenceId), _parallel, async (own, _) =>
        {
            var (copied, last) = (await CopiedAsync(own.Key).ConfigureAwait(false), own.Max(envelope => envelope.SequenceNr));
            if (last <= copied) return;
            var replay = await source.ReplayAsync(own.Key, copied + 1, last, page.Length + 1).ConfigureAwait(false);
            if (replay.Events.Select(e => e.SequenceNr).Except(own.Select(e => e.SequenceNr)).Any()) throw Unlisted(own.Key);
            if (replay.Highest < last)
                throw new InvalidOperationException($"The query lists event {last} of {own.Key}, which {source.Name} lacks.");
            foreach (var stored in replay.Events)
            {
                if (!read.TryAdd((own.Key, stored.SequenceNr), stored))
                    throw new InvalidOperationException($"{source.Name} has two events {stored.SequenceNr} of {own.Key}.");
            }
        }).ConfigureAwait(false);

        var appends = new List<Append>();
        foreach (var envelope in page)
        {
            if (read.TryRemove((envelope.PersistenceId, envelope.SequenceNr), out var stored))
                appends.Add(AppendOf(stored, envelope));
        }

        foreach (var own in appends.GroupBy(append => PersistenceGroups.NumberOf(append.PersistenceId, _groups.Count)))
            await StoreAsync(await _groups.GetAsync(own.Key).ConfigureAwait(false), own).ConfigureAwait(false);
        return appends.Count;
    }

    /// <summary>Checks that no event is missing, and copies the highest sequence numbers and the snapshots.</summary>
    public Task CompleteAsync(IEnumerable<string> ids) =>
        Parallel.ForEachAsync(_copied.Keys.Union(ids), _parallel, CompleteAsync);

    private async ValueTask CompleteAsync(string id, CancellationToken cancellationToken)
    {
        var copied = await CopiedAsync(id).ConfigureAwait(false);
        var rest = await source.ReplayAsync(id, copied + 1, long.MaxValue, max: 1).ConfigureAwait(false);
        if (rest.Events.Count > 0) throw Unlisted(id);
        await CompareCountsAsync(id, copied).ConfigureAwait(false);
        if (rest.Highest > copied)
        {
            var deleted = new Append { PersistenceId = id, After = copied, Through = rest.Highest };
            await StoreAsync(await _groups.GetAsync(id).ConfigureAwait(false), [deleted]).ConfigureAwait(false);
        }

        if (await source.NewestSnapshotAsync(id).ConfigureAwait(false) is not { } newest) return;
        var store = Akka.Persistence.Persistence.Instance.Apply(system).SnapshotStoreFor(PersistenceGroups.SnapshotStore);
        var save = new Akka.Persistence.SaveSnapshot(newest.Metadata, Copyable(newest.Snapshot, id));
        if (await store.Ask(save, SourcePlugins.AnswerTimeout, cancellationToken).ConfigureAwait(false)
            is SaveSnapshotFailure failure)
            throw new InvalidOperationException($"The snapshot of {id} was not copied: {failure.Cause.Message}", failure.Cause);
    }

    /// <summary>Reads both journals again, so it also covers what earlier runs have copied.</summary>
    private async Task CompareCountsAsync(string id, long highest)
    {
        var (group, copies) = (await _groups.GetAsync(id).ConfigureAwait(false), 0L);
        var read = new Read { Selection = Selection.ByPersistenceId, Name = id, To = highest, Max = long.MaxValue };
        while (read.After < read.To)
        {
            var page = await group.AskAsync(new Request { Read = read }, token).ConfigureAwait(false);
            (read.After, read.To, copies) = (page.Position, Math.Min(read.To, page.End), copies + page.Rows.Count);
        }

        if (await source.CountAsync(id).ConfigureAwait(false) is var stored && stored != copies)
            throw new InvalidOperationException(
                $"{id} has {stored} events in {source.Name}, but {copies} in the Raft journal. Keep the former journal.");
    }

    private object Copyable(object stored, string id) => stored is Payload || maySerialize
        ? stored
        : throw new InvalidOperationException(
            $"The {stored.GetType().Name} of {id} was not stored by a serializer, so it can't be copied as it is. Set "
            + $"{nameof(RaftPersistenceImport.AllowSerialization)} to serialize it.");

    /// <summary>An earlier run has left the same writer's event as the last, or only the same highest number.</summary>
    private async ValueTask<long> CopiedAsync(string id)
    {
        if (_copied.TryGetValue(id, out var known)) return known;
        var group = await _groups.GetAsync(id).ConfigureAwait(false);
        var read = new Read { Selection = Selection.ByPersistenceId, Name = id };
        var highest = (await group.AskAsync(new Request { Read = read }, token).ConfigureAwait(false)).End;
        if (highest == 0) return _copied[id] = 0;
        (read.After, read.To) = (highest - 1, highest);
        var rows = (await group.AskAsync(new Request { Read = read }, token).ConfigureAwait(false)).Rows;
        var original = await source.ReplayAsync(id, highest, highest, max: 1).ConfigureAwait(false);
        var isCopy = rows is [var row]
            ? original.Events is [var last] && Event.Parser.ParseFrom(row.Body).Writer == (last.WriterGuid ?? "")
            : original.Events is [] && original.Highest == highest;
        return isCopy ? _copied[id] = highest : throw Foreign(id);
    }

    private Append AppendOf(IPersistentRepresentation stored, EventEnvelope envelope)
    {
        var payload = Copyable(stored.Payload, envelope.PersistenceId);
        if (envelope.Tags is { Length: > 0 } tags) payload = new Tagged(payload, tags);
        var copy = new Persistent(
            payload, stored.SequenceNr, envelope.PersistenceId, stored.Manifest, isDeleted: false, ActorRefs.NoSender,
            stored.WriterGuid, stored.Timestamp > 0 ? stored.Timestamp : envelope.Timestamp);
        var appends = new Appends(system, _serializer, [new AtomicWrite(copy)]);
        return appends.Rejections[0] is not { } why ? appends.All[0] : throw new InvalidOperationException(
            $"Event {stored.SequenceNr} of {envelope.PersistenceId} can't be copied: {why.Message}", why);
    }

    private async Task StoreAsync(GroupClient group, IEnumerable<Append> appends)
    {
        var (batch, command, bytes) = (new List<Append>(), new Command(), 0);
        foreach (var append in appends)
        {
            if (append.After < _copied[append.PersistenceId])
                throw new InvalidOperationException($"The query lists the events of {append.PersistenceId} out of order.");
            _copied[append.PersistenceId] = append.Through;
            batch.Add(append);
            command.Operations.Add(await Appends.PrepareAsync(group, append, token).ConfigureAwait(false));

            // A large event may fail alone if its parts have expired, so no later one shares its command.
            bytes += append.Events is [{ Payload.Upload: not null }] ? Limits.Part : command.Operations[^1].CalculateSize();
            if (bytes < Limits.Part) continue;
            await SendAsync(group, batch, command).ConfigureAwait(false);
            (batch, command, bytes) = ([], new Command(), 0);
        }

        if (batch.Count > 0) await SendAsync(group, batch, command).ConfigureAwait(false);
    }

    private async Task SendAsync(GroupClient group, List<Append> batch, Command command)
    {
        var results = await group.ProposeAsync(command, token).ConfigureAwait(false);
        foreach (var (append, result) in batch.Zip(results.Operations))
        {
            if (result.Outcome == Outcome.Conflict)
                throw new InvalidOperationException(
                    $"Something else has written {append.PersistenceId} meanwhile. Stop it, and run the import again.");
            GroupClient.Require(result);
        }
    }

    private InvalidOperationException Unlisted(string id) => new(
        $"{source.Name} has events of {id} that its query did not list. Stop all that writes to it, and run the import again.");

    private InvalidOperationException Foreign(string id) => new(
        $"{id} has events in the Raft journal that are not in {source.Name}, so its two histories can't be joined.");
}
