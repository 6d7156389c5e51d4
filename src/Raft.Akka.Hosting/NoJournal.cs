using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Raft.Actors.Configuration;

namespace Raft.Hosting;

/// <summary>
/// The default journal of a service that has chosen none: it fails every recovery. In the journal of their node, the
/// application's persistent actors would be neither replicated nor backed up, and would recover empty on another node.
/// </summary>
internal sealed class NoJournal : UntypedActor
{
    private const string Plugin = "akka.persistence.journal.none";

    /// <summary>Takes the place of the nodes' journal as the default, unless <c>AddPersistence</c> has done that.</summary>
    public static void AddTo(AkkaConfigurationBuilder akka)
    {
        if (akka.Setups.OfType<DefaultJournal>().Any()) return;
        akka.AddHocon($"{Plugin}.class = \"Raft.Hosting.NoJournal, Raft.Akka.Hosting\"", HoconAddMode.Append);
        DefaultJournal.Keep(akka.AddSetup(new DefaultJournal(Plugin)));
    }

    protected override void OnReceive(object message)
    {
        if (message is not ReplayMessages replay)
        {
            Unhandled(message);
            return;
        }

        replay.PersistentActor.Tell(new ReplayMessagesFailure(new RaftConfigurationException(
            $"The persistent actor {replay.PersistenceId} has no journal. Call AddPersistence in UseRaft to replicate its "
            + "events. To keep them in this node's journal, which is neither replicated nor backed up, set its JournalPluginId "
            + $"to {DefaultJournal.OfNodes(Context.System.Settings.Config)}.")));
    }
}
