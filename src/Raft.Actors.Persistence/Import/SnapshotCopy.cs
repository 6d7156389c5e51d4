using System.IO.Hashing;
using Google.Protobuf;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Import;

/// <summary>Gives an actor the newest snapshot of the source as its only one. Thread-safe.</summary>
internal sealed class SnapshotCopy(SourcePlugins source, StoredForms forms, CancellationToken token)
{
    /// <summary>Returns about the bytes that <see cref="UpdateAsync"/> would add; null if the source has no snapshot.</summary>
    public async Task<long?> MeasureAsync(CopiedActor actor)
    {
        if (await WantedAsync(actor).ConfigureAwait(false) is not { } wanted) return null;
        return await PresentAsync(actor, wanted).ConfigureAwait(false) is null ? wanted.CalculateSize() : 0;
    }

    /// <param name="actor">The actor.</param>
    /// <param name="isKnownAbsent">Whether the source is known to have no snapshot of it.</param>
    public async Task UpdateAsync(CopiedActor actor, bool isKnownAbsent = false)
    {
        if (!source.HasSnapshots) return;
        var wanted = isKnownAbsent ? null : await WantedAsync(actor).ConfigureAwait(false);
        if (wanted is null && source.IsWithoutSnapshot(actor.Id)) return;
        var hash = wanted is null ? 0 : XxHash3.HashToUInt64(wanted.ToByteArray()) | 1;
        if (hash == actor.Snapshot) return;
        var present = await PresentAsync(actor, wanted).ConfigureAwait(false);
        if (wanted is not null) await actor.Group.SaveAsync(wanted, token).ConfigureAwait(false);
        if (present is not null)
        {
            var kept = wanted?.SequenceNr ?? -1;
            if (kept > 0) await DeleteAsync(actor, from: 0, kept - 1).ConfigureAwait(false);
            if (present.Number > kept) await DeleteAsync(actor, kept + 1, long.MaxValue).ConfigureAwait(false);
        }

        (actor.Snapshot, actor.SnapshotTicks) = (hash, wanted?.Snapshot.Timestamp ?? 0);
    }

    private static SnapshotCriteria CriteriaOf(CopiedActor actor, long from, long to) =>
        new() { PersistenceId = actor.Id, MinSequenceNr = from, MaxSequenceNr = to, MaxTimestamp = long.MaxValue };

    private async Task<SaveSnapshot?> WantedAsync(CopiedActor actor) =>
        await source.NewestSnapshotAsync(actor.Id).ConfigureAwait(false) is { } newest ? forms.SaveOf(newest) : null;

    /// <summary>
    /// Returns the newest snapshot in the Raft journal. An earlier release did not mark its copies. A marked one of an actor that
    /// the source does not know is from another source.
    /// </summary>
    /// <exception cref="InvalidOperationException">It is not a copy.</exception>
    private async Task<Row?> PresentAsync(CopiedActor actor, SaveSnapshot? wanted)
    {
        var request = new Request { Snapshot = CriteriaOf(actor, from: 0, long.MaxValue) };
        if ((await actor.Group.AskAsync(request, token).ConfigureAwait(false)).Rows is not [var row]) return null;
        var present = Snapshot.Parser.ParseFrom(row.Body);
        var isCopy = present.IsImported
            ? wanted is not null || actor.Highest > 0 || actor.Snapshot is not null
            : row.Number == wanted?.SequenceNr && present.Timestamp == wanted.Snapshot.Timestamp;
        return isCopy ? row : throw source.ForeignSnapshots(actor.Id, hasOwn: wanted is not null);
    }

    private Task DeleteAsync(CopiedActor actor, long from, long to) =>
        actor.Group.DeleteAsync(new Operation { DeleteSnapshots = CriteriaOf(actor, from, to) }, token);
}
