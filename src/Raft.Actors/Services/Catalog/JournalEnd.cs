using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Nodes;

namespace Raft.Actors.Catalog;

/// <summary>Finds an index that a journal's log has reached, from its last events alone. It writes nothing.</summary>
/// <param name="persistenceId">The name of the journal. Its node must not run.</param>
/// <param name="found">Gets the index; 0 if those events have none, or can't be read.</param>
internal sealed class JournalEnd(string persistenceId, TaskCompletionSource<long> found) : JournalOnlyActor
{
    private const int Events = 8;

    private long _index;

    /// <inheritdoc/>
    public override string PersistenceId => persistenceId;

    /// <inheritdoc/>
    public override Recovery Recovery => new(SnapshotSelectionCriteria.None, long.MaxValue, replayMax: 1);

    /// <summary>Returns the highest index that an event has or covers; 0 for none.</summary>
    public static long IndexIn(object e) => e switch
    {
        EntriesAppended { Entries: [.., var last] } => last.Index.Value,
        SnapshotEntriesSaved { Entries: [.., var last] } => last.Index.Value,
        SnapshotSaved saved => Math.Max(saved.Last.Index.Value, saved.Entries is [.., var last] ? last.Index.Value : 0),
        _ => 0,
    };

    /// <inheritdoc/>
    protected override void OnRecover(object message)
    {
        var from = Math.Max(1, LastSequenceNr - Events + 1);
        if (message is RecoveryCompleted) Journal.Tell(new ReplayMessages(from, LastSequenceNr, Events, PersistenceId, Self));
    }

    /// <inheritdoc/>
    protected override void OnCommand(object message)
    {
        if (message is ReplayedMessage replayed) _index = Math.Max(_index, IndexIn(replayed.Persistent.Payload));
        else if (message is RecoverySuccess or ReplayMessagesFailure) Context.Stop(Self);
        else Unhandled(message);
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        found.TrySetResult(_index);
        base.PostStop();
    }
}

/// <summary>Runs a <see cref="JournalEnd"/>.</summary>
internal static class JournalEnds
{
    public static Task<long> ReadAsync(ActorSystem system, string persistenceId)
    {
        var found = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(ActorProps.Create(() => new JournalEnd(persistenceId, found)));
        return found.Task;
    }
}
