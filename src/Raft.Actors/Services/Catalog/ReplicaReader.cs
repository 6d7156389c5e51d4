using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Pattern;
using Akka.Persistence;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Nodes;

namespace Raft.Actors.Catalog;

/// <summary>Passes the events of a journal to a <see cref="StoredReplica"/>, before its node runs. It writes nothing.</summary>
internal sealed class ReplicaReader(string persistenceId, StoredReplica replica, TaskCompletionSource read) : JournalOnlyActor
{
    /// <inheritdoc/>
    public override string PersistenceId => persistenceId;

    /// <summary>With a limit, the journal does not take the reader for the node.</summary>
    public override Recovery Recovery => new(SnapshotSelectionCriteria.None, long.MaxValue, replayMax: long.MaxValue - 1);

    /// <inheritdoc/>
    protected override void OnRecover(object message)
    {
        if (message is RaftEvent e) replica.Add(e, LastSequenceNr);
        if (message is not RecoveryCompleted) return;
        replica.End(LastSequenceNr);
        read.TrySetResult();
        Context.Stop(Self);
    }

    /// <inheritdoc/>
    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        // A replica that has not reached its end counts as damaged.
        if (reason is SerializationException or FormatException or IllegalStateException) read.TrySetResult();
        else base.OnRecoveryFailure(reason, message);
    }

    /// <inheritdoc/>
    protected override void OnCommand(object message) => Unhandled(message);

    /// <inheritdoc/>
    protected override void PostStop()
    {
        if (!read.Task.IsCompleted) read.TrySetException(new IOException($"The journal {persistenceId} could not be read."));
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
        var read = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(ActorProps.Create(() => new ReplicaReader(persistenceId, replica, read)));
        await read.Task.ConfigureAwait(false);
        return replica;
    }
}
