using System.Collections.Immutable;
using Akka;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;
using Raft.Actors.Runtime;

namespace Raft.Actors.Persistence.Plugins;

/// <summary>The journal plugin.</summary>
internal sealed class RaftJournal : AsyncWriteJournal
{
    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly PersistenceGroups _groups = PersistenceGroups.Of(Context.System);
    private readonly string? _serializer = Payloads.SerializerOf(Context.System, PersistenceGroups.Journal);
    private readonly ReplacedJournal _replaced = new(Context.System, ReplacedJournal.PluginOf(Context.System));
    private readonly CallOrder _order = new();
    private readonly RequestValue<SnapshotCriteria> _laterSnapshots = new();

    /// <summary>Whether an actor that names no snapshot store leaves its snapshots behind when it moves.</summary>
    private readonly bool _hasLocalSnapshots = Context.System.Settings.Config.GetString("akka.persistence.snapshot-store.plugin")
        is "akka.persistence.snapshot-store.local" or "akka.persistence.snapshot-store.inmem";

    /// <summary>A deletion takes many commands. Writes need not wait for it, but a replay from the first event does.</summary>
    private readonly CallOrder _deletions = new();

    /// <summary>The first answer lets an actor send its next write, whose answers must not overtake the others.</summary>
    private readonly Lock _answering = new();

    /// <summary>Every recovery calls this first.</summary>
    public override async Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        var highest = await HighestAsync(persistenceId, cancellationToken).ConfigureAwait(false);
        await _replaced.RequireImportedAsync(persistenceId, highest, cancellationToken).ConfigureAwait(false);
        return highest;
    }

    public override async Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback)
    {
        if (fromSequenceNr <= 1)
            await _deletions.RunAsync(persistenceId, static () => Task.FromResult(Done.Instance)).ConfigureAwait(false);
        var group = await _groups.GetAsync(persistenceId).ConfigureAwait(false);
        var read = new Read { Selection = Selection.ByPersistenceId, Name = persistenceId, To = toSequenceNr, Max = max };
        Task<Page> AskAsync(Read next) => group.AskAsync(new Request { Read = next }, CancellationToken.None, mayStayHere: true);
        read.After = Math.Max(1, fromSequenceNr) - 1;
        var pages = ReplayPages.ReadAsync(read, AskAsync, () => HasMissedSnapshotAsync(persistenceId));
        await foreach (var page in pages.ConfigureAwait(false))
        {
            foreach (var stored in page.Rows.Select(row => Event.Parser.ParseFrom(row.Body)))
            {
                var payload = await group.LoadAsync(_system, stored.Payload, default).ConfigureAwait(false);
                if (payload is null && stored.Payload.Upload is not null) throw ReplayPages.Overtaken(persistenceId);
                if (payload is null) continue;
                recoveryCallback(new Persistent(
                    payload, stored.SequenceNr, persistenceId, stored.Manifest, isDeleted: false, ActorRefs.NoSender,
                    stored.Writer, stored.Timestamp));
            }
        }
    }

    /// <summary>
    /// Takes writes from Akka.Persistence's own path. That one answers all actors in the order of their writes, so a group
    /// without a leader, or one large event, would delay all. It also costs a timer, tasks and two messages for each write.
    /// </summary>
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is ReplayMessages replay) return Replay(receive, replay);
        if (message is not WriteMessages request) return base.AroundReceive(receive, message);
        _ = WriteAsync(request, Self);
        return true;
    }

    protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        var appends = new Appends(_system, _serializer, messages);
        await StoreAsync(appends.All).ConfigureAwait(false);
        return [.. appends.Rejections!];
    }

    /// <summary>The bound is fixed first, so that a deletion of everything never takes later events.</summary>
    protected override Task DeleteMessagesToAsync(string persistenceId, long toSequenceNr, CancellationToken cancellationToken)
    {
        var reading = HighestAsync(persistenceId, cancellationToken);
        return _deletions.RunAsync(persistenceId, async () =>
        {
            var highest = await reading.ConfigureAwait(false);
            var delete = new DeleteEvents { PersistenceId = persistenceId, To = Math.Min(toSequenceNr, highest) };
            var group = await _groups.GetAsync(persistenceId).ConfigureAwait(false);
            await group.DeleteAsync(new Operation { DeleteEvents = delete }, cancellationToken).ConfigureAwait(false);
            return Done.Instance;
        });
    }

    private Task<long> HighestAsync(string persistenceId, CancellationToken cancellationToken) =>
        _order.RunAsync(persistenceId, async () =>
        {
            var group = await _groups.GetAsync(persistenceId).ConfigureAwait(false);
            var read = new Read { Selection = Selection.ByPersistenceId, Name = persistenceId };
            return (await group.AskAsync(new Request { Read = read }, cancellationToken).ConfigureAwait(false)).End;
        });

    private bool Replay(Receive receive, ReplayMessages request) =>
        _laterSnapshots.With(_groups.Loads.Take(request), () => base.AroundReceive(receive, request));

    private async Task<bool> HasMissedSnapshotAsync(string persistenceId)
    {
        if (_laterSnapshots.Value is not { } later)
            return _hasLocalSnapshots ? throw ReplayPages.SnapshotElsewhere(persistenceId) : false;
        var group = await _groups.GetAsync(later.PersistenceId).ConfigureAwait(false);
        return await group.AskAsync(new Request { Snapshot = later }, default).ConfigureAwait(false) is { Rows.Count: > 0 };
    }

    private async Task WriteAsync(WriteMessages request, IActorRef self)
    {
        try
        {
            var appends = new Appends(_system, _serializer, PreparePersistentBatch(request.Messages));
            await StoreAsync(appends.All).ConfigureAwait(false);
            lock (_answering) request.Succeed(appends.Rejections, self);
        }
        catch (Exception e)
        {
            // Whatever went wrong, the persistent actor must learn it.
            lock (_answering) request.Fail(e, self);
        }
    }

    private Task StoreAsync(List<Append> appends) => appends is [var only]
        ? _order.RunAsync(only.PersistenceId, () => AppendAsync(only.PersistenceId, appends))
        : Task.WhenAll(appends.GroupBy(append => append.PersistenceId)
            .Select(own => _order.RunAsync(own.Key, () => AppendAsync(own.Key, [.. own]))));

    /// <summary>A conflict is a failure, which stops the actor. After a rejection it would go on with its old state.</summary>
    private async Task<Done> AppendAsync(string persistenceId, List<Append> appends)
    {
        var group = await _groups.GetAsync(persistenceId).ConfigureAwait(false);
        foreach (var append in appends)
        {
            var operation = await Appends.PrepareAsync(group, append, CancellationToken.None).ConfigureAwait(false);
            var result = await group.SendAsync(operation, CancellationToken.None).ConfigureAwait(false);
            if (result.Outcome == Outcome.Conflict)
                throw new InvalidOperationException(
                    $"Another writer has stored events of {persistenceId} up to sequence number {result.Value}, so event "
                    + $"{append.After + 1} was not stored. The actor has to recover again.");
            GroupClient.Require(result);
        }

        return Done.Instance;
    }
}
