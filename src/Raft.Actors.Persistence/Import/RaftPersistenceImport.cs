using Akka.Actor;
using Akka.Persistence.Query;
using Raft.Actors.Persistence.Clients;

namespace Raft.Actors.Persistence.Import;

/// <summary>
/// Copies the data of another journal into that of <c>WithRaftPersistence</c>: the events as they are stored, in their order and
/// with their tags, and each actor's highest sequence number and newest snapshot. It only reads the other journal.
/// </summary>
public sealed class RaftPersistenceImport
{
    /// <summary>The plugin id of the other journal. Its replay filter and its event adapters are bypassed.</summary>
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
    /// Whether the import serializes what the other plugins store without a serializer of Akka.NET, such as documents. By default
    /// that fails the import, because there are no bytes to copy.
    /// </summary>
    public bool AllowSerialization { get; init; }

    /// <summary>
    /// With this, the former service may run during the import, which calls it once it has caught up. It must stop all that
    /// writes to the other journal, and then return a summary of each of its actors. It may wait for an operator:
    /// the import keeps up meanwhile, and cancels the token if it fails.
    /// </summary>
    public Func<CancellationToken, Task<IEnumerable<ActorSummary>>>? Cutover { get; init; }

    internal ImportLimits Limits { get; set; } = ImportLimits.Default;

    /// <summary>Returns why an actor can't be copied if no snapshot covers its deleted events; null if it can.</summary>
    internal Func<string, Exception?>? MissingSnapshot { get; init; }

    /// <summary>
    /// Imports what the application's actors have stored in this node's SQLite or PostgreSQL journal, and their snapshots from
    /// the store that was the default: <c>snapshots</c> in the working directory, unless you have configured another. Run it
    /// once, before those actors start. If it is interrupted, run it again: it continues.
    /// </summary>
    /// <param name="system">The node's ActorSystem.</param>
    /// <param name="withoutSnapshot">The actors that need no snapshot from that store: they have none, or one in Raft.</param>
    /// <param name="cancellationToken">Interrupts the import.</param>
    /// <returns>The number of events that this run has copied.</returns>
    /// <exception cref="InvalidOperationException">There is no room, or the copy would not be exact.</exception>
    public static Task<long> FromNodeJournalAsync(
        ActorSystem system, IEnumerable<string>? withoutSnapshot = null, CancellationToken cancellationToken = default) =>
        NodeJournalImport.Of(system, withoutSnapshot ?? []).RunAsync(system, cancellationToken);

    /// <summary>
    /// Runs the import, in one process. No persistent actor may run on the Raft journal until it has succeeded, nor on the other
    /// one without <see cref="Cutover"/>. If it is interrupted, run it again: it continues.
    /// </summary>
    /// <param name="system">An ActorSystem with both journals.</param>
    /// <param name="cancellationToken">Interrupts the import.</param>
    /// <returns>The number of events that this run has copied.</returns>
    /// <exception cref="InvalidOperationException">There is no room, or the copy would not be exact.</exception>
    public async Task<long> RunAsync(ActorSystem system, CancellationToken cancellationToken = default)
    {
        if (Journal == PersistenceGroups.Journal)
            throw new InvalidOperationException($"{Journal} is the Raft journal itself. Name the former journal.");
        var query = new SourceQuery(system, Events, Journal);
        var reader = SourceSystem.Start(system, Journal, query);
        try
        {
            var source = new SourcePlugins(reader, Journal, SnapshotStore, cancellationToken)
            {
                MissingSnapshot = MissingSnapshot,
            };
            var events = new WantedEvents(
                system, await query.OpenAsync(reader, source).WaitAsync(cancellationToken).ConfigureAwait(false));
            using var run = new ImportRun(
                (ExtendedActorSystem)system, source, events, AllowSerialization, Limits, cancellationToken);
            await run.CheckAsync(PersistenceIds.Where(events.Includes)).ConfigureAwait(false);
            var summaries = Cutover is null ? [] : await run.CatchUpAsync(Cutover).ConfigureAwait(false);
            await run.FinishAsync(summaries.Where(summary => events.Includes(summary.PersistenceId))).ConfigureAwait(false);
            return run.Copied;
        }
        finally
        {
            await reader.Terminate().ConfigureAwait(false);
        }
    }
}
