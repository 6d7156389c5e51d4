using Akka.Actor;
using Akka.Persistence;

namespace Raft.Actors.Persistence.Import;

/// <summary>Reads another journal and its snapshot store in a <see cref="SourceSystem"/>. Thread-safe.</summary>
internal sealed class SourcePlugins(ActorSystem system, string journal, string? snapshotStore, CancellationToken token)
{
    public const int EventsAtOnce = 500;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMinutes(5);

    private readonly IActorRef _journal = Akka.Persistence.Persistence.Instance.Apply(system).JournalFor(journal);
    private readonly IActorRef? _snapshots =
        snapshotStore is null ? null : Akka.Persistence.Persistence.Instance.Apply(system).SnapshotStoreFor(snapshotStore);

    public string Name => journal;
    public bool HasSnapshots => _snapshots is not null;

    /// <summary>The highest sequence number is reliable only if it is at least <paramref name="from"/>.</summary>
    public async Task<Replay> ReplayAsync(string persistenceId, long from, long to, long max)
    {
        var done = new TaskCompletionSource<Replay>(TaskCreationOptions.RunContinuationsAsynchronously);
        var reader = system.ActorOf(Props.Create(() => new Reader(done)));
        try
        {
            _journal.Tell(new ReplayMessages(from, to, max, persistenceId, reader), reader);
            return await done.Task.WaitAsync(AnswerTimeout, token).ConfigureAwait(false);
        }
        finally
        {
            system.Stop(reader);
        }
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
        var answer = await _snapshots.Ask(load, AnswerTimeout, token).ConfigureAwait(false);
        return answer is LoadSnapshotResult result ? result.Snapshot : throw new InvalidOperationException(
            $"The snapshot of {persistenceId} can't be read.", (answer as LoadSnapshotFailed)?.Cause);
    }

    public InvalidOperationException Unlisted(string id) => new(
        $"{Name} has events of {id} that its query did not list. Stop all that writes to it, and run the import again.");

    public InvalidOperationException Foreign(string id, string what) => new(
        $"{id} has {what} in the Raft journal that are not in {Name}, so its two histories can't be joined.");

    private sealed class Reader(TaskCompletionSource<Replay> done) : UntypedActor
    {
        private readonly List<IPersistentRepresentation> _events = [];

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case ReplayedMessage replayed: _events.Add(replayed.Persistent); break;
                case RecoverySuccess success: done.TrySetResult(new Replay(_events, success.HighestSequenceNr)); break;
                case ReplayMessagesFailure failure: done.TrySetException(failure.Cause); break;
            }
        }
    }
}

/// <summary>Events of an actor, and its highest sequence number.</summary>
internal sealed record Replay(List<IPersistentRepresentation> Events, long Highest);
