using Akka;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Snapshot;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;
using Snapshot = Raft.Actors.Persistence.Protocol.Snapshot;

namespace Raft.Actors.Persistence.Plugins;

/// <summary>The snapshot store plugin.</summary>
internal sealed class RaftSnapshotStore : SnapshotStore
{
    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly PersistenceGroups _groups = PersistenceGroups.Of(Context.System);
    private readonly string? _serializer = Payloads.SerializerOf(Context.System, PersistenceGroups.SnapshotStore);
    private readonly CallOrder _order = new();

    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is LoadSnapshot { PersistenceId: { } id, Criteria: { } criteria })
            _groups.Loads.Add(Sender, CriteriaOf(id, criteria));
        return base.AroundReceive(receive, message);
    }

    /// <summary>Looks again if another process replaces the snapshot while its parts are read.</summary>
    protected override Task<SelectedSnapshot> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        _order.RunAsync(persistenceId, async () =>
        {
            var group = await _groups.GetAsync(persistenceId).ConfigureAwait(false);
            var request = new Request { Snapshot = CriteriaOf(persistenceId, criteria) };
            while ((await group.AskAsync(request, cancellationToken).ConfigureAwait(false)).Rows is [var row])
            {
                var stored = Snapshot.Parser.ParseFrom(row.Body);
                var metadata = new SnapshotMetadata(persistenceId, row.Number, new DateTime(stored.Timestamp, DateTimeKind.Utc));
                if (await group.LoadAsync(_system, stored.Payload, cancellationToken).ConfigureAwait(false) is { } state)
                    return new SelectedSnapshot(metadata, state);
            }

            return null!;
        });

    protected override async Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        var save = SnapshotSaves.Of(_system, _serializer, metadata, snapshot);
        await _order.RunAsync(save.PersistenceId, async () =>
        {
            var group = await _groups.GetAsync(save.PersistenceId).ConfigureAwait(false);
            await group.SaveAsync(save, cancellationToken).ConfigureAwait(false);
            return Done.Instance;
        }).ConfigureAwait(false);
    }

    /// <summary>
    /// Akka.Persistence also calls this after a failed save. The lower bound of the time keeps an earlier snapshot with the same
    /// sequence number, whose events may be deleted.
    /// </summary>
    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken)
    {
        var ticks = metadata.Timestamp.Ticks;
        var criteria = new SnapshotCriteria
        {
            PersistenceId = metadata.PersistenceId,
            MinSequenceNr = metadata.SequenceNr,
            MaxSequenceNr = metadata.SequenceNr,
            MinTimestamp = ticks,
            MaxTimestamp = ticks == 0 ? long.MaxValue : ticks,
        };
        return DeleteAsync(criteria, cancellationToken);
    }

    protected override Task DeleteAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        DeleteAsync(CriteriaOf(persistenceId, criteria), cancellationToken);

    private static SnapshotCriteria CriteriaOf(string persistenceId, SnapshotSelectionCriteria criteria) => new()
    {
        PersistenceId = persistenceId,
        MinSequenceNr = criteria.MinSequenceNr,
        MaxSequenceNr = criteria.MaxSequenceNr,
        MinTimestamp = criteria.MinTimestamp?.Ticks ?? 0,
        MaxTimestamp = criteria.MaxTimeStamp.Ticks,
    };

    private Task<Done> DeleteAsync(SnapshotCriteria criteria, CancellationToken cancellationToken) =>
        _order.RunAsync(criteria.PersistenceId, async () =>
        {
            var group = await _groups.GetAsync(criteria.PersistenceId).ConfigureAwait(false);
            await group.DeleteAsync(new Operation { DeleteSnapshots = criteria }, cancellationToken).ConfigureAwait(false);
            return Done.Instance;
        });
}
