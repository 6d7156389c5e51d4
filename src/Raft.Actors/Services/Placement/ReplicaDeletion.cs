using Akka.Actor;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Groups;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>Deletes the state stores and the journal of a replica that does not run.</summary>
internal static class ReplicaDeletion
{
    /// <summary>Returns a new incarnation of the node, for a journal that may be used again.</summary>
#pragma warning disable RS0030 // The number tells this journal from the former one.
    public static Incarnation Next(RaftSettings settings) => new(settings.NodeId, Random.Shared.NextInt64(1, long.MaxValue));
#pragma warning restore RS0030

    /// <param name="system">The ActorSystem.</param>
    /// <param name="settings">The settings of any of its replicas.</param>
    /// <param name="journal">The name of the journal.</param>
    /// <param name="newStart">The event that remains; null for none.</param>
    public static async Task RunAsync(ActorSystem system, RaftSettings settings, string journal, JournalBegun? newStart)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        JournalSetup.JournalOf(system)?.Join(journal);
        var stored = await StoredReplicas.ReadAsync(system, journal, isCatalog: false).ConfigureAwait(false);
        StateStoreSetup.Delete(system, settings, journal, (stored.Cluster, stored.Store));
        system.ActorOf(ActorProps.Create(() => new JournalDeletion(journal, ended, newStart)));
        await ended.Task.ConfigureAwait(false);
    }
}
