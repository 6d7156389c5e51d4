using Akka.Persistence;
using Raft.Actors.Events;
using Raft.Actors.Nodes;

namespace Raft.Actors.Planning;

/// <summary>Finds out whether a journal has more than the start of an incarnation. It writes nothing.</summary>
/// <param name="persistenceId">The name of the journal. Its node must not run.</param>
/// <param name="found">Gets the answer, or fails. A guess would start a group twice, or wait for one that never was.</param>
internal sealed class JournalProbe(string persistenceId, TaskCompletionSource<bool> found) : JournalOnlyActor
{
    private bool _hasData;

    /// <inheritdoc/>
    public override string PersistenceId => persistenceId;

    /// <inheritdoc/>
    public override Recovery Recovery => new(SnapshotSelectionCriteria.None, long.MaxValue, replayMax: 2);

    /// <inheritdoc/>
    protected override void OnRecover(object message)
    {
        _hasData |= message is not (JournalBegun or RecoveryCompleted);
        if (message is not RecoveryCompleted) return;
        found.TrySetResult(_hasData);
        Context.Stop(Self);
    }

    /// <inheritdoc/>
    protected override void OnCommand(object message) => Unhandled(message);

    /// <inheritdoc/>
    protected override void PostStop()
    {
        if (!found.Task.IsCompleted) found.TrySetException(new IOException($"The journal {persistenceId} could not be read."));
        base.PostStop();
    }
}
