using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Raft.Actors.Persistence.Clients;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Import;

/// <summary>Turns what an import has read into what the Raft journal stores. Thread-safe.</summary>
internal sealed class StoredForms(ExtendedActorSystem system, bool maySerialize)
{
    private readonly string? _ofEvents = Payloads.SerializerOf(system, PersistenceGroups.Journal);
    private readonly string? _ofSnapshots = Payloads.SerializerOf(system, PersistenceGroups.SnapshotStore);

    /// <param name="id">The persistence id.</param>
    /// <param name="stored">The event.</param>
    /// <param name="tags">The tags of its envelope.</param>
    /// <param name="timestamp">The time of its envelope, for a journal that replays none.</param>
    public Append AppendOf(string id, IPersistentRepresentation stored, string[]? tags, long timestamp)
    {
        var payload = Copyable(stored.Payload, id);
        if (tags is { Length: > 0 }) payload = new Tagged(payload, tags);
        var copy = new Persistent(
            payload, stored.SequenceNr, id, stored.Manifest, isDeleted: false, ActorRefs.NoSender, stored.WriterGuid,
            stored.Timestamp > 0 ? stored.Timestamp : timestamp);
        var appends = new Appends(system, _ofEvents, [new AtomicWrite(copy)]);
        if (appends.Rejections[0] is { } why)
            throw new InvalidOperationException($"Event {stored.SequenceNr} of {id} can't be copied: {why.Message}", why);
        appends.All[0].Events[0].IsImported = true;
        return appends.All[0];
    }

    public Protocol.SaveSnapshot SaveOf(SelectedSnapshot stored)
    {
        var id = stored.Metadata.PersistenceId;
        try
        {
            var save = SnapshotSaves.Of(system, _ofSnapshots, stored.Metadata, Copyable(stored.Snapshot, id));
            save.Snapshot.IsImported = true;
            return save;
        }
        catch (ArgumentException e)
        {
            throw new InvalidOperationException($"The snapshot of {id} can't be copied: {e.Message}", e);
        }
    }

    private object Copyable(object stored, string id) => stored is Payload || maySerialize
        ? stored
        : throw new InvalidOperationException(
            $"The {stored.GetType().Name} of {id} was not stored by a serializer, so it can't be copied as it is. Set "
            + $"{nameof(RaftPersistenceImport.AllowSerialization)} to serialize it.");
}
