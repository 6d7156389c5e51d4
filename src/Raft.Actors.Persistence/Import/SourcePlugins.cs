using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Persistence.Plugins;

namespace Raft.Actors.Persistence.Import;

/// <summary>Reads another journal and its snapshot store in a <see cref="SourceSystem"/>. Thread-safe.</summary>
internal sealed class SourcePlugins(ActorSystem system, string journal, string? snapshotStore, CancellationToken token)
{
    public const int EventsAtOnce = 500;

    private readonly IActorRef _journal = Akka.Persistence.Persistence.Instance.Apply(system).JournalFor(journal);
    private readonly IActorRef? _snapshots =
        snapshotStore is null ? null : Akka.Persistence.Persistence.Instance.Apply(system).SnapshotStoreFor(snapshotStore);

    public string Name => journal;
    public bool HasSnapshots => _snapshots is not null;

    /// <inheritdoc cref="RaftPersistenceImport.MissingSnapshot"/>
    public Func<string, Exception?>? MissingSnapshot { get; init; }

    /// <summary>Returns whether the caller has said that the store need not have a snapshot of an actor.</summary>
    public bool IsWithoutSnapshot(string persistenceId) => MissingSnapshot is not null && MissingSnapshot(persistenceId) is null;

    /// <summary>The highest sequence number is reliable only if it is at least <paramref name="from"/>.</summary>
    public Task<Replay> ReplayAsync(string persistenceId, long from, long to, long max) =>
        Replay.ReadAsync(system, _journal, persistenceId, (from, to, max), token);

    public async Task RequireSnapshotAsync(string persistenceId)
    {
        if (MissingSnapshot is null) return;
        var covered = (await NewestSnapshotAsync(persistenceId).ConfigureAwait(false))?.Metadata.SequenceNr ?? 0;
        var (deletedTo, _) = await RangeAsync(persistenceId).ConfigureAwait(false);
        if (covered < deletedTo && MissingSnapshot(persistenceId) is { } refusal) throw refusal;
    }

    /// <summary>Returns the sequence number before an actor's first event, and its highest one.</summary>
    public async Task<(long DeletedTo, long Highest)> RangeAsync(string persistenceId)
    {
        var (events, highest) = await ReplayAsync(persistenceId, from: 1, long.MaxValue, max: 1).ConfigureAwait(false);
        return (events is [var first, ..] ? first.SequenceNr - 1 : highest, highest);
    }

    /// <summary>Reads the events of an actor, a page at a time.</summary>
    public async IAsyncEnumerable<Replay> PagesAsync(string persistenceId, long after, long to)
    {
        while (after < to && await ReplayAsync(persistenceId, after + 1, to, EventsAtOnce).ConfigureAwait(false)
            is { Events: [.., var last] } page)
        {
            yield return page;
            (after, to) = (Math.Max(after + 1, last.SequenceNr), Math.Min(to, page.Highest));
        }
    }

    public async Task<SelectedSnapshot?> NewestSnapshotAsync(string persistenceId)
    {
        if (_snapshots is null) return null;
        var load = new LoadSnapshot(persistenceId, SnapshotSelectionCriteria.Latest, long.MaxValue);
        var answer = await _snapshots.Ask(load, Replay.AnswerTimeout, token).ConfigureAwait(false);
        return answer is LoadSnapshotResult result ? result.Snapshot : throw new InvalidOperationException(
            $"The snapshot of {persistenceId} can't be read.", (answer as LoadSnapshotFailed)?.Cause);
    }

    public InvalidOperationException Unlisted(string id) => new(
        $"{Name} has events of {id} that its query did not list. Stop all that writes to it, and run the import again.");

    public InvalidOperationException Foreign(string id, string what) => new(
        $"{id} has {what} in the Raft journal that are not in {Name}, so its two histories can't be joined. "
        + ReplacedJournal.HowToIgnore(id));

    /// <summary>An actor of the node's journal may have had Raft as its snapshot store.</summary>
    public InvalidOperationException ForeignSnapshots(string id, bool hasOwn) => MissingSnapshot is null || hasOwn
        ? Foreign(id, "snapshots")
        : new($"{id} has events in {Name} and snapshots in the Raft journal. If they belong together, name it in "
            + $"withoutSnapshot. {ReplacedJournal.HowToIgnore(id)}");
}
