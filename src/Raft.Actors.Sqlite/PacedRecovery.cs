using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Persistence;

namespace Raft.Actors.Sqlite;

/// <summary>
/// Replays a journal no faster than its node takes the events. Akka.Persistence sets no limit on those in the mailbox, and a log
/// that waits for a follower can be larger than the memory. Thread-safe.
/// </summary>
/// <param name="reader">Reads the events.</param>
internal sealed class PacedRecovery(EventReader reader)
{
    private const int PageBytes = 4 << 20;

    /// <summary>The replay goes on without an answer, because only its memory depends on one.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, IActorRef> _nodes = new();

    /// <summary>Notes which node recovers, which Akka.Persistence does not pass on to its plugin.</summary>
    public void Expect(ReplayMessages recovery) => _nodes[recovery.PersistenceId] = recovery.PersistentActor;

    /// <summary>Reads events on other threads: for a node that recovers in pages, and for any other actor at once.</summary>
    public async Task ReadAsync(
        IActorContext journal, string persistenceId, long from, long to, long max, Action<IPersistentRepresentation> then)
    {
        var node = max == long.MaxValue && _nodes.TryRemove(persistenceId, out var expected) ? expected : null;
        var bytes = node is null ? long.MaxValue : PageBytes;
        while (await Task.Run(() => reader.Read(persistenceId, from, to, max, then, bytes)).ConfigureAwait(false) is { } next)
        {
            from = next;

            // The events pass a replay filter, which is a child of the journal.
            await DrainAsync(journal.GetChildren()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await DrainAsync([node!]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Akka.NET answers this in the order of the mailbox, also for an actor that recovers or has stopped.</summary>
    private static Task DrainAsync(IEnumerable<IActorRef> actors) =>
        Task.WhenAll(actors.Select(Task (actor) => actor.Ask<ActorIdentity>(new Identify(null), Patience)));
}
