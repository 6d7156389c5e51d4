using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Configuration;

namespace Raft.Actors.Nodes;

/// <summary>
/// A journal that is only for the nodes. In it, the application's persistent actors would be neither replicated nor backed up,
/// and would recover empty on another node, or without the snapshots of another working directory.
/// </summary>
internal static class ReservedJournal
{
    public const string Key = "akka.persistence.journal.sql.only-for-nodes";

    /// <summary>Fails the recovery of an actor of the application, if the journal is reserved.</summary>
    /// <returns>Whether the message is answered.</returns>
    public static bool TryRefuse(ActorSystem system, object message)
    {
        if (message is not ReplayMessages { PersistentActor: ActorRefWithCell actor } replay) return false;
        var type = actor.Underlying.Props.Type;
        if (!type.IsAssignableTo(typeof(Eventsourced)) || type.IsAssignableTo(typeof(JournalOnlyActor))) return false;
        if (!system.Settings.Config.GetBoolean(Key)) return false;
        Refuse(system, replay, "names the journal of its node, which is neither replicated nor backed up");
        return true;
    }

    /// <summary>Fails a recovery, and says how the actor gets the Raft journal. That one looks for its former events.</summary>
    public static void Refuse(ActorSystem system, ReplayMessages replay, string problem)
    {
        const string Raft = "akka.persistence.journal.raft";
        const string Unnamed = "leave its JournalPluginId and SnapshotPluginId unset";
        var config = system.Settings.Config;
        var remedy = !config.HasPath($"{Raft}.groups") ? $"Call AddPersistence in UseRaft, and {Unnamed}."
            : config.GetString(DefaultJournal.Key) == Raft ? $"To use the Raft journal, {Unnamed}."
            : $"Set its JournalPluginId to {Raft} and its SnapshotPluginId to akka.persistence.snapshot-store.raft.";
        replay.PersistentActor.Tell(new ReplayMessagesFailure(
            new RaftConfigurationException($"The persistent actor {replay.PersistenceId} {problem}. {remedy}")));
    }
}
