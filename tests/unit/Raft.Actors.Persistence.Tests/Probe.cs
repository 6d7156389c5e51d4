using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;
using Xunit;

namespace Raft.Actors.Persistence.Tests;

/// <summary>Speaks the protocol of the plugins, as a persistent actor with an id of its own.</summary>
internal sealed class Probe
{
    private readonly Inbox<object> _inbox = new();
    private readonly IActorRef _journal;
    private readonly IActorRef _snapshots;

    /// <param name="service">The service.</param>
    /// <param name="plugin">The last word of the ids of both plugins.</param>
    /// <param name="snapshots">That of the snapshot store, if it has another.</param>
    public Probe(Service service, string plugin = "raft", string? snapshots = null)
    {
        var plugins = Akka.Persistence.Persistence.Instance.Apply(service.System);
        _journal = plugins.JournalFor($"akka.persistence.journal.{plugin}");
        _snapshots = plugins.SnapshotStoreFor($"akka.persistence.snapshot-store.{snapshots ?? plugin}");
        Ref = service.System.ActorOf(Props.Create(() => new Collector(_inbox)));
    }

    public string Id { get; init; } = $"{Guid.NewGuid()}";

    public IActorRef Ref { get; }

    public void Journal(object message) => _journal.Tell(message, Ref);

    public async Task<T> ExpectAsync<T>() => Assert.IsType<T>(await _inbox.NextAsync(), exactMatch: false);

    public AtomicWrite Atomic(long first, params object[] events) => new(events
        .Select(IPersistentRepresentation (payload, i) => new Persistent(payload, first + i, Id, writerGuid: "writer"))
        .ToImmutableList());

    public async Task WriteAsync(long first, params object[] events)
    {
        Journal(new WriteMessages([Atomic(first, events)], Ref, actorInstanceId: 1));
        await ExpectAsync<WriteMessagesSuccessful>();
        foreach (var _ in events) await ExpectAsync<WriteMessageSuccess>();
    }

    public Task DeleteAsync(long to)
    {
        Journal(new DeleteMessagesTo(Id, to, Ref));
        return ExpectAsync<DeleteMessagesSuccess>();
    }

    /// <returns>The events, and after a bar the highest sequence number.</returns>
    public async Task<string> ReplayAsync(long from = 1, long to = long.MaxValue, long max = long.MaxValue)
    {
        Journal(new ReplayMessages(from, to, max, Id, Ref));
        var text = "";
        object next;
        while ((next = await _inbox.NextAsync()) is ReplayedMessage replayed) text += $"{replayed.Persistent.Payload} ";
        return $"{text}| {Assert.IsType<RecoverySuccess>(next).HighestSequenceNr}";
    }

    public Task<T> SnapshotsAsync<T>(object message)
    {
        _snapshots.Tell(message, Ref);
        return ExpectAsync<T>();
    }

    public async Task<SnapshotMetadata> SaveAsync(long sequenceNr, object state) => (await SnapshotsAsync<SaveSnapshotSuccess>(
        new SaveSnapshot(new SnapshotMetadata(Id, sequenceNr, DateTime.UtcNow), state))).Metadata;

    public async Task<object?> LoadAsync(SnapshotSelectionCriteria criteria, long to = long.MaxValue) =>
        (await SnapshotsAsync<LoadSnapshotResult>(new LoadSnapshot(Id, criteria, to))).Snapshot?.Snapshot;

    private sealed class Collector(Inbox<object> inbox) : UntypedActor
    {
        protected override void OnReceive(object message) => inbox.Add(message);
    }
}
