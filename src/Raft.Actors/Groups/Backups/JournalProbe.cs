using Akka.Persistence;
using Raft.Actors.Nodes;

namespace Raft.Actors.Backups;


/// <summary>Reads the first events of a journal, and changes nothing.</summary>
/// <param name="persistenceId">The journal.</param>
/// <param name="events">How many events it reads at most.</param>
/// <param name="read">Gets each event, and its sequence number.</param>
/// <param name="ended">Completes after the last one.</param>
internal sealed class JournalProbe(string persistenceId, long events, Action<object, long> read, TaskCompletionSource ended)
    : JournalOnlyActor
{
    public override string PersistenceId => persistenceId;

    public override Recovery Recovery => new(SnapshotSelectionCriteria.None, long.MaxValue, events);

    protected override void OnRecover(object message)
    {
        if (message is not RecoveryCompleted) read(message, LastSequenceNr);
        else if (ended.TrySetResult()) Context.Stop(Self);
    }

    protected override void OnCommand(object message) => Unhandled(message);

    protected override void PostStop()
    {
        ended.TrySetException(new IOException($"The journal {persistenceId} can't be read. See the log."));
        base.PostStop();
    }
}
