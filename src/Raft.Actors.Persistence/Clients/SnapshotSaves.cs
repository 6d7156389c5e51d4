using System.Text;
using Akka.Actor;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Clients;

/// <summary>Stores the snapshots of persistent actors.</summary>
internal static class SnapshotSaves
{
    /// <exception cref="ArgumentException">The snapshot or its persistence id is too large.</exception>
    public static SaveSnapshot Of(
        ExtendedActorSystem system, string? serializer, Akka.Persistence.SnapshotMetadata metadata, object state)
    {
        var (id, payload) = (metadata.PersistenceId, Payloads.Serialize(system, state, serializer));
        Payloads.RequireAtMost(
            Limits.Metadata, Encoding.UTF8.GetByteCount(id + payload.Manifest), "The persistence id with the manifest");
        var stored = new Snapshot { Timestamp = metadata.Timestamp.Ticks, Payload = payload };
        return new SaveSnapshot { PersistenceId = id, SequenceNr = metadata.SequenceNr, Snapshot = stored };
    }

    public static async Task SaveAsync(this GroupClient group, SaveSnapshot save, CancellationToken token)
    {
        await group.ShrinkAsync(save.Snapshot.Payload, token).ConfigureAwait(false);
        GroupClient.Require(await group.SendAsync(new Operation { SaveSnapshot = save }, token).ConfigureAwait(false));
    }
}
