using System.Collections.Immutable;
using System.Text;
using Akka;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Google.Protobuf;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Plugins;

/// <summary>The journal plugin.</summary>
internal sealed class RaftJournal : AsyncWriteJournal
{
    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly PersistenceGroups _groups = PersistenceGroups.Of(Context.System);
    private readonly CallOrder _order = new();

    public override Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) =>
        _order.RunAsync(persistenceId, async () =>
        {
            var group = await _groups.GetAsync(persistenceId).ConfigureAwait(false);
            var read = new Read { Selection = Selection.ByPersistenceId, Name = persistenceId };
            return (await group.AskAsync(new Request { Read = read }, cancellationToken).ConfigureAwait(false)).End;
        });

    public override async Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback)
    {
        var group = await _groups.GetAsync(persistenceId).ConfigureAwait(false);
        var read = new Read { Selection = Selection.ByPersistenceId, Name = persistenceId, To = toSequenceNr, Max = max };
        for (read.After = Math.Max(1, fromSequenceNr) - 1; read.Max > 0 && read.After < read.To;)
        {
            var page = await group.AskAsync(new Request { Read = read }, CancellationToken.None).ConfigureAwait(false);
            foreach (var stored in page.Rows.Select(row => Event.Parser.ParseFrom(row.Body)))
            {
                if (await group.LoadAsync(_system, stored.Payload, default).ConfigureAwait(false) is not { } payload) continue;
                recoveryCallback(new Persistent(
                    payload, stored.SequenceNr, persistenceId, stored.Manifest, isDeleted: false, ActorRefs.NoSender,
                    stored.Writer, stored.Timestamp));
            }

            (read.After, read.To, read.Max) = (page.Position, Math.Min(read.To, page.End), read.Max - page.Rows.Count);
        }
    }

    protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        var (appends, rejections, bytes) = (new List<Append>(1), new List<Exception>(1), 0L);
        foreach (var write in messages)
        {
            if (appends is not [.., var last] || last.PersistenceId != write.PersistenceId || bytes >= Limits.Part)
            {
                appends.Add(last = new Append { PersistenceId = write.PersistenceId, After = write.LowestSequenceNr - 1 });
                bytes = 0;
            }

            // A rejected write takes its numbers too. Otherwise another writer could take them, and both would go on.
            last.Through = write.HighestSequenceNr;
            rejections.Add(TryAdd(write, last, ref bytes)!);
        }

        await Task.WhenAll(appends.GroupBy(append => append.PersistenceId)
            .Select(own => _order.RunAsync(own.Key, () => AppendAsync(own, cancellationToken)))).ConfigureAwait(false);
        return rejections.Exists(rejection => rejection is not null) ? [.. rejections] : null!;
    }

    /// <summary>The bound is fixed first, so that a deletion of everything never takes later events.</summary>
    protected override async Task DeleteMessagesToAsync(
        string persistenceId, long toSequenceNr, CancellationToken cancellationToken)
    {
        var highest = await ReadHighestSequenceNrAsync(persistenceId, 0, cancellationToken).ConfigureAwait(false);
        var delete = new DeleteEvents { PersistenceId = persistenceId, To = Math.Min(toSequenceNr, highest) };
        var group = await _groups.GetAsync(persistenceId).ConfigureAwait(false);
        await group.DeleteAsync(new Operation { DeleteEvents = delete }, cancellationToken).ConfigureAwait(false);
    }

    /// <returns>Why the write is rejected; null if its events were added.</returns>
    private Exception? TryAdd(AtomicWrite write, Append append, ref long bytes)
    {
        try
        {
            Event[] events = [.. ((IEnumerable<IPersistentRepresentation>)write.Payload).Select(EventOf)];
            var size = events.Sum(e => (long)e.CalculateSize() - (e.Payload.Data.Length is > Limits.Part and var n ? n : 0));
            Payloads.RequireAtMost(Limits.AtomicWrite, size, "The atomic write");
            append.Events.Add(events);
            bytes += size;
            return null;
        }
#pragma warning disable CA1031 // A serializer may throw anything; only this write is rejected.
        catch (Exception e)
#pragma warning restore CA1031
        {
            return e;
        }
    }

    private Event EventOf(IPersistentRepresentation written)
    {
        var stored = new Event
        {
            SequenceNr = written.SequenceNr,
            Timestamp = written.Timestamp > 0 ? written.Timestamp : _system.Scheduler.Now.UtcTicks,
            Writer = written.WriterGuid ?? "",
            Manifest = written.Manifest ?? "",
            Payload = Payloads.Serialize(_system, written.Payload is Tagged wrapped ? wrapped.Payload : written.Payload),
        };
        if (written.Payload is Tagged tagged) stored.Tags.Add(tagged.Tags);
        var metadata = stored.CalculateSize() - stored.Payload.Data.Length + Encoding.UTF8.GetByteCount(written.PersistenceId);
        Payloads.RequireAtMost(Limits.Metadata, metadata, "The persistence id with the event's manifests and tags");
        return stored;
    }

    /// <summary>A conflict is a failure, which stops the actor. After a rejection it would go on with its old state.</summary>
    private async Task<Done> AppendAsync(IGrouping<string, Append> appends, CancellationToken token)
    {
        var group = await _groups.GetAsync(appends.Key).ConfigureAwait(false);
        foreach (var append in appends)
        {
            Payloads.RequireAtMost(Limits.Metadata, Encoding.UTF8.GetByteCount(appends.Key), "The persistence id");
            foreach (var stored in append.Events) await group.ShrinkAsync(stored.Payload, token).ConfigureAwait(false);
            var operation = append.CalculateSize() <= Limits.Part + Limits.Metadata
                ? new Operation { Append = append }
                : new Operation { UploadedAppend = await group.UploadAsync(append.ToByteArray(), token).ConfigureAwait(false) };
            var result = await group.SendAsync(operation, token).ConfigureAwait(false);
            if (result.Outcome == Outcome.Conflict)
                throw new InvalidOperationException(
                    $"Another writer has stored events of {appends.Key} up to sequence number {result.Value}, so event "
                    + $"{append.After + 1} was not stored. The actor has to recover again.");
            GroupClient.Require(result);
        }

        return Done.Instance;
    }
}
