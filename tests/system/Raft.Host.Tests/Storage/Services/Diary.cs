using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Raft.Actors.Configuration;

namespace Raft.Host.Tests.Storage.Services;

/// <summary>A persistent actor of the service itself. It tags its events.</summary>
internal sealed class Diary(Recovery recovery) : UntypedPersistentActor
{
    private readonly List<string> _entries = [];
    private IActorRef _deleter = ActorRefs.Nobody;

    public override string PersistenceId => "diary";

    public override Recovery Recovery => recovery;

    /// <summary>Starts the actor, sends it texts to write and numbers to delete up to, and stops it.</summary>
    /// <returns>What it recovered and wrote, and its sequence number.</returns>
    public static async Task<string> RunAsync(ActorSystem system, Recovery recovery, params object[] commands)
    {
        var diary = system.ActorOf(Props.Create(() => new Diary(recovery)));
        foreach (var command in commands) await diary.Ask<object>(command, JournalService.Patience);
        var state = await diary.Ask<string>(true, JournalService.Patience);
        await diary.GracefulStop(JournalService.Patience);
        return state;
    }

    /// <summary>Configures the queries of Akka.Persistence.Sql for the journal that a builder has.</summary>
    public static void AddQueries(AkkaConfigurationBuilder akka)
    {
        var journal = akka.Configuration.Value.GetConfig("akka.persistence.journal.sql");
        akka.AddHocon(
            $$"""
            {{SqlReadJournal.Identifier}} {
              connection-string = {{HoconText.Quoted(journal.GetString("connection-string"))}}
              provider-name = "{{journal.GetString("provider-name")}}"
              journal-sequence-retrieval.query-delay = 10ms # It waits ten times for an event that was deleted.
              tag-read-mode = {{journal.GetString("tag-write-mode")}}
              default.journal.table-name = {{journal.GetString("default.journal.table-name")}}
            }
            """,
            HoconAddMode.Prepend);
    }

    /// <summary>Returns the events with the tag, by a query.</summary>
    public static async Task<string> TaggedAsync(ActorSystem system)
    {
        var events = await PersistenceQuery.Get(system).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier)
            .CurrentEventsByTag("private", Offset.NoOffset())
            .RunWith(Sink.Seq<EventEnvelope>(), system.Materializer());
        return string.Join(' ', events.Select(e => e.Event));
    }

    protected override void OnRecover(object message)
    {
        if (message is string entry) _entries.Add(entry);
    }

    protected override void OnCommand(object message)
    {
        switch (message)
        {
            case string entry: Persist(new Tagged(entry, ["private"]), _ => Add(entry)); break;
            case int number:
                _deleter = Sender;
                DeleteMessages(number);
                break;
            case DeleteMessagesSuccess: _deleter.Tell(message); break;
            case true: Sender.Tell($"{string.Join(' ', _entries)} ({LastSequenceNr})"); break;
            default: Unhandled(message); break;
        }
    }

    private void Add(string entry)
    {
        _entries.Add(entry);
        Sender.Tell(entry);
    }
}
