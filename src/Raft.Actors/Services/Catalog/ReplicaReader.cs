using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Pattern;
using Akka.Persistence;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Nodes;

namespace Raft.Actors.Catalog;

/// <summary>Replays a journal. It writes nothing.</summary>
/// <param name="persistenceId">The name of the journal. Its node must not run.</param>
/// <param name="replica">Gets all events; null to replay only the two that <paramref name="found"/> needs.</param>
/// <param name="found">
/// Gets whether the journal has more than the start of an incarnation, or fails. A guess would start a group twice, or wait for
/// one that never was.
/// </param>
internal sealed class ReplicaReader(string persistenceId, StoredReplica? replica, TaskCompletionSource<bool> found)
    : JournalOnlyActor
{
    private bool _hasData;

    /// <inheritdoc/>
    public override string PersistenceId => persistenceId;

    /// <summary>With a limit, the journal does not take the reader for the node.</summary>
    public override Recovery Recovery =>
        new(SnapshotSelectionCriteria.None, long.MaxValue, replayMax: replica is null ? 2 : long.MaxValue - 1);

    /// <inheritdoc/>
    protected override void OnRecover(object message)
    {
        _hasData |= message is not (JournalBegun or RecoveryCompleted);
        if (message is RaftEvent e) replica?.Add(e, LastSequenceNr);
        if (message is not RecoveryCompleted) return;
        replica?.End(LastSequenceNr);
        found.TrySetResult(_hasData);
        Context.Stop(Self);
    }

    /// <inheritdoc/>
    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        // A replica that has not reached its end counts as damaged.
        if (replica is not null && reason is SerializationException or FormatException or IllegalStateException)
            found.TrySetResult(true);
        else
            base.OnRecoveryFailure(reason, message);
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

/// <summary>Runs a <see cref="ReplicaReader"/>.</summary>
internal static class StoredReplicas
{
    /// <exception cref="IOException">The journal failed.</exception>
    public static async Task<StoredReplica> ReadAsync(ActorSystem system, string persistenceId, bool isCatalog)
    {
        var replica = new StoredReplica(isCatalog);
        var read = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(ActorProps.Create(() => new ReplicaReader(persistenceId, replica, read)));
        await read.Task.ConfigureAwait(false);
        return replica;
    }
}
