using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Raft.Actors.Configuration;
using Raft.Actors.Nodes;

namespace Raft.Hosting;

/// <summary>The default journal of a service that has chosen none: it fails every recovery.</summary>
internal sealed class NoJournal : UntypedActor
{
    private const string Plugin = "akka.persistence.journal.none";

    /// <summary>Reserves the nodes' journal, and becomes the default unless the Raft journal is.</summary>
    public static void AddTo(AkkaConfigurationBuilder akka)
    {
        akka.AddHocon($"{ReservedJournal.Key} = on", HoconAddMode.Prepend);
        if (akka.Setups.OfType<DefaultJournal>().Any()) return;
        akka.AddHocon($"{Plugin}.class = \"Raft.Hosting.NoJournal, Raft.Akka.Hosting\"", HoconAddMode.Append);
        DefaultJournal.Keep(akka.AddSetup(new DefaultJournal(Plugin)));
    }

    protected override void OnReceive(object message)
    {
        if (message is ReplayMessages replay) ReservedJournal.Refuse(Context.System, replay, "has no journal");
        else Unhandled(message);
    }
}
