using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Configuration;
using Raft.Actors.Persistence.Clients;

namespace Raft.Actors.Persistence.Plugins;

/// <summary>
/// The journal that would be the default without the Raft journal. No plugin can list its actors, so each actor is looked up when
/// it recovers. Thread-safe.
/// </summary>
internal sealed class ReplacedJournal(string plugin, IActorRef journal)
{
    /// <summary>Returns the journal; null if the Raft journal is not the default.</summary>
    public static ReplacedJournal? Of(ActorSystem system) =>
        system.Settings.Config is var config && config.GetString(DefaultJournal.Key) == PersistenceGroups.Journal
        && DefaultJournal.OfNodes(config) is { } plugin
            ? new(plugin, Akka.Persistence.Persistence.Instance.Apply(system).JournalFor(plugin))
            : null;

    /// <summary>Refuses the recovery of an actor that would miss events.</summary>
    /// <param name="persistenceId">The actor.</param>
    /// <param name="highest">Its highest sequence number in the Raft journal.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="InvalidOperationException">This journal has later events of it, or can't be read.</exception>
    public async Task RequireImportedAsync(string persistenceId, long highest, CancellationToken cancellationToken)
    {
        var answer = await journal.Ask<object>(
            asker => new ReplayMessages(fromSequenceNr: 1, toSequenceNr: 0, max: 0, persistenceId, asker),
            timeout: null,
            cancellationToken).ConfigureAwait(false);
        if (answer is not RecoverySuccess { HighestSequenceNr: var former })
            throw new InvalidOperationException(
                $"{plugin} can't be read, and may have events of {persistenceId}.", (answer as ReplayMessagesFailure)?.Cause);
        if (former > highest)
            throw new InvalidOperationException(
                $"{persistenceId} has events up to sequence number {former} in {plugin}, which the Raft journal has replaced as "
                + "the default, so it would recover without them. Copy them with RaftPersistenceImport (docs/persistence.md), or "
                + "turn IsDefaultPlugin off.");
    }
}
