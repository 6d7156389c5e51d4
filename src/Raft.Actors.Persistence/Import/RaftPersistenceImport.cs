using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Raft.Actors.Persistence.Import;

/// <summary>
/// Copies the data of another journal into that of <c>WithRaftPersistence</c>: the events as they are stored, in their order and
/// with their tags, and each actor's highest sequence number and newest snapshot. It only reads the other journal.
/// </summary>
public sealed class RaftPersistenceImport
{
    private const int EventsAtOnce = 500;

    /// <summary>The plugin id of the other journal. It must have no event adapters.</summary>
    public required string Journal { get; init; }

    /// <summary>The plugin id of its snapshot store; null if there are no snapshots.</summary>
    public required string? SnapshotStore { get; init; }

    /// <summary>Its read journal, which supplies the order of the events and their tags.</summary>
    public required ICurrentAllEventsQuery Events { get; init; }

    /// <summary>
    /// The persistence ids that have a snapshot, or whose events are all deleted; others do no harm. No query of a read journal
    /// is bound to list them, so take them from the database.
    /// </summary>
    public required IEnumerable<string> PersistenceIds { get; init; }

    /// <summary>
    /// Runs the import, in one process. No persistent actor may run on either journal until it has succeeded. If it is
    /// interrupted, run it again: it continues.
    /// </summary>
    /// <param name="system">An ActorSystem with both journals.</param>
    /// <param name="cancellationToken">Interrupts the import.</param>
    /// <returns>The number of events that this run has copied.</returns>
    /// <exception cref="InvalidOperationException">The copy would not be exact; the message says why.</exception>
    public async Task<long> RunAsync(ActorSystem system, CancellationToken cancellationToken = default)
    {
        var source = new SourcePlugins(system, Journal, SnapshotStore, cancellationToken);
        var copy = new JournalCopy((ExtendedActorSystem)system, source, cancellationToken);
        var pages = Events.CurrentAllEvents(Offset.NoOffset()).Grouped(EventsAtOnce).RunAsAsyncEnumerable(system.Materializer());
        var copied = 0L;
        await foreach (var page in pages.WithCancellation(cancellationToken).ConfigureAwait(false))
            copied += await copy.CopyEventsAsync([.. page]).ConfigureAwait(false);
        await copy.CompleteAsync(PersistenceIds).ConfigureAwait(false);
        return copied;
    }
}
