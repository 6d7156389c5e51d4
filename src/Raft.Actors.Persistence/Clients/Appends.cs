using System.Text;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Google.Protobuf;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Clients;

/// <summary>Turns atomic writes into the appends that store them.</summary>
internal sealed class Appends
{
    private readonly ExtendedActorSystem _system;
    private readonly string? _serializer;
    private long _bytes;

    public Appends(ExtendedActorSystem system, string? serializer, IEnumerable<AtomicWrite> writes)
    {
        (_system, _serializer) = (system, serializer);
        foreach (var write in writes)
        {
            if (All is not [.., var last] || last.PersistenceId != write.PersistenceId || _bytes >= Limits.Part)
            {
                All.Add(last = new Append { PersistenceId = write.PersistenceId, After = write.LowestSequenceNr - 1 });
                _bytes = 0;
            }

            // A rejected write takes its numbers too. Otherwise another writer could take them, and both would go on.
            last.Through = write.HighestSequenceNr;
            Rejections.Add(TryAdd(write, last));
        }
    }

    public List<Append> All { get; } = new(1);

    /// <summary>Why each atomic write is rejected; null for one that is not.</summary>
    public List<Exception?> Rejections { get; } = new(1);

    /// <summary>Uploads what exceeds a command, and returns the operation that stores an append.</summary>
    /// <exception cref="ArgumentException">The persistence id is too long.</exception>
    public static async ValueTask<Operation> PrepareAsync(GroupClient group, Append append, CancellationToken token)
    {
        Payloads.RequireAtMost(Limits.Metadata, Encoding.UTF8.GetByteCount(append.PersistenceId), "The persistence id");
        for (var i = 0; i < append.Events.Count; i++)
            await group.ShrinkAsync(append.Events[i].Payload, token).ConfigureAwait(false);
        return append.CalculateSize() <= Limits.Part + Limits.Metadata
            ? new Operation { Append = append }
            : new Operation { UploadedAppend = await group.UploadAsync(append.ToByteArray(), token).ConfigureAwait(false) };
    }

    /// <returns>Why the write is rejected; null if its events were added.</returns>
    private Exception? TryAdd(AtomicWrite write, Append append)
    {
        var (before, bytes) = (append.Events.Count, 0L);
        try
        {
            foreach (var written in (IEnumerable<IPersistentRepresentation>)write.Payload)
            {
                var stored = EventOf(written);
                var (size, data) = (stored.CalculateSize(), stored.Payload.Data.Length);
                var metadata = size - data + Encoding.UTF8.GetByteCount(written.PersistenceId);
                Payloads.RequireAtMost(Limits.Metadata, metadata, "The persistence id with the event's manifests and tags");
                bytes += data > Limits.Part ? size - data : size;
                append.Events.Add(stored);
            }

            Payloads.RequireAtMost(Limits.AtomicWrite, bytes, "The atomic write");
            _bytes += bytes;
            return null;
        }
        catch (Exception e)
        {
            // A serializer may throw anything; only this write is rejected.
            while (append.Events.Count > before) append.Events.RemoveAt(append.Events.Count - 1);
            return e;
        }
    }

    private Event EventOf(IPersistentRepresentation written)
    {
        var payload = written.Payload is Tagged wrapped ? wrapped.Payload : written.Payload;
        var stored = new Event
        {
            SequenceNr = written.SequenceNr,
            Timestamp = written.Timestamp > 0 ? written.Timestamp : _system.Scheduler.Now.UtcTicks,
            Writer = written.WriterGuid ?? "",
            Manifest = Payloads.RequireUnicode(written.Manifest ?? "", "The event's manifest"),
            Payload = Payloads.Serialize(_system, payload, _serializer),
        };
        if (written.Payload is not Tagged tagged) return stored;
        foreach (var tag in tagged.Tags) stored.Tags.Add(Payloads.RequireUnicode(tag, "A tag"));
        return stored;
    }
}
