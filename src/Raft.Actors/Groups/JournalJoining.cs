using Akka.Actor;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;

namespace Raft.Actors.Groups;

/// <summary>Gives a node that is about to start what its journal knows.</summary>
internal static class JournalJoining
{
    /// <summary>Returns the settings with which the node starts.</summary>
    /// <exception cref="RaftConfigurationException">The node can't use the journal.</exception>
    public static RaftSettings Join(ActorSystem system, IReportingJournal journal, RaftSettings settings)
    {
        var loss = journal.Join(settings.PersistenceId);
        settings = settings.WithJournal(loss, () => journal.WhyReadOnly, () => journal.IsOnReserve)
            .WithMarkerIn(JournalSetup.FolderOf(system));

        // Only a recovery that names its node stays in place.
        if (settings.Recovery is not { } recovery || recovery.Node != settings.NodeId) return settings;
        if (journal.TryBeginRecovery(recovery.Cluster)) return settings;
        if (loss is not null)
            Logging.GetLogger(system, typeof(JournalJoining)).Warning(
                "{Node} does not repeat the recovery of group {Group}, because its journal has lost events since. If the node "
                + "is in the old cluster again, empty its journal if the others run cluster {Cluster}; if not, recover anew.",
                settings.NodeId, settings.Group, recovery.Cluster);
        return settings.WithRecovery(null);
    }
}
