using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Sql;
using Raft.Actors.Inspection;
using Raft.Actors.Sql;
using Raft.Host.Tests.Postgres;
using Raft.Programs.Hosting;

namespace Raft.Host.Tests.Storage;

/// <summary>A journal plugin on a database of its own, which tests talk to as nodes do.</summary>
internal sealed class JournalUnderTest : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly DatabaseUnderTest _database;
    private ActorSystem? _system;
    private INodeJournal? _opened;

    private JournalUnderTest(DatabaseUnderTest database) => _database = database;

    /// <summary>Creates an empty journal and starts a plugin.</summary>
    public static async Task<JournalUnderTest> StartAsync(JournalKind kind, JournalPlugin plugin)
    {
        var journal = new JournalUnderTest(await DatabaseUnderTest.CreateAsync(kind));
        await journal.StartAsync(plugin);
        return journal;
    }

    /// <summary>Creates an empty SQLite file in a folder and starts the direct plugin.</summary>
    public static async Task<JournalUnderTest> StartAsync(string folder)
    {
        var journal = new JournalUnderTest(DatabaseUnderTest.InFolder(folder));
        await journal.StartAsync(JournalPlugin.Direct);
        return journal;
    }

    /// <summary>What the journal says about its disk.</summary>
    public INodeJournal Health => _opened!;

    /// <summary>Starts a system with this plugin in place of the one before.</summary>
    public async Task StartAsync(JournalPlugin plugin)
    {
        await StopAsync();
        var config = ConfigurationFactory.ParseString($"""
            akka.loglevel = OFF
            akka.stdout-loglevel = OFF
            {_database.Config(plugin)}
            """);
        var opened = _opened = _database.OpenJournal();
        config = config.WithFallback(opened.Config).WithFallback(Hocon.Load([_database.ConfigFile]))
            .WithFallback(SqlPersistence.DefaultConfiguration);
        _system = ActorSystem.Create(
            "journal-under-test", BootstrapSetup.Create().WithConfig(config).And(new JournalSetup(_ => opened)));
    }

    /// <summary>Persists events in one atomic write.</summary>
    /// <exception cref="RejectedException">The journal rejected an event.</exception>
    public async Task WriteAsync(string persistenceId, long from, params object[] payloads)
    {
        using var inbox = Inbox.Create(_system!);
        var events = payloads
            .Select((p, i) => (IPersistentRepresentation)new Persistent(p, from + i, persistenceId, sender: inbox.Receiver))
            .ToList();
        var write = new AtomicWrite([.. events]);
        JournalFor(persistenceId).Tell(new WriteMessages([write], inbox.Receiver, actorInstanceId: 1), inbox.Receiver);
        for (var answered = 0; answered < payloads.Length;)
        {
            switch (await inbox.ReceiveAsync(Patience))
            {
                case WriteMessageSuccess: answered++; break;
                case WriteMessageRejected rejected: throw new RejectedException(rejected.Cause);
                case WriteMessagesFailed failed: throw failed.Cause;
                case WriteMessagesSuccessful: break;
                case var other: throw new InvalidOperationException($"The journal answered {other}.");
            }
        }
    }

    /// <summary>
    /// Sends an atomic write for each payload and a message that is not to be stored, and returns the types of all answers.
    /// </summary>
    public async Task<IReadOnlyList<string>> AnswersAsync(string persistenceId, long from, params object[] payloads)
    {
        using var inbox = Inbox.Create(_system!);
        var writes = payloads.Select((p, i) =>
            (IPersistentEnvelope)new AtomicWrite([new Persistent(p, from + i, persistenceId, sender: inbox.Receiver)]));
        JournalFor(persistenceId).Tell(
            new WriteMessages([.. writes, new NotToBeStored(inbox.Receiver)], inbox.Receiver, actorInstanceId: 1));
        var answers = new List<string>();
        while (answers.Count < payloads.Length + 2) answers.Add((await inbox.ReceiveAsync(Patience)).GetType().Name);
        return answers;
    }

    public async Task DeleteAsync(string persistenceId, long to)
    {
        using var inbox = Inbox.Create(_system!);
        JournalFor(persistenceId).Tell(new DeleteMessagesTo(persistenceId, to, inbox.Receiver));
        if (await inbox.ReceiveAsync(Patience) is not DeleteMessagesSuccess)
            throw new InvalidOperationException("The journal deleted nothing.");
    }

    /// <summary>Waits until the journal has handled all messages, including those that it sent to itself.</summary>
    public async Task PassAsync()
    {
        for (var i = 0; i < 2; i++) await Journal.Ask<ActorIdentity>(new Identify(null), Patience);
    }

    /// <summary>Recovers a persistent actor.</summary>
    public Task<(IReadOnlyList<IPersistentRepresentation> Events, long Highest)> ReplayAsync(string persistenceId) =>
        ReplayAsync(persistenceId, 1, long.MaxValue, long.MaxValue);

    /// <summary>Reads events back for a persistent actor that is running.</summary>
    public async Task<IReadOnlyList<IPersistentRepresentation>> ReadAsync(string persistenceId, long from, long to) =>
        (await ReplayAsync(persistenceId, from, to, to - from + 1)).Events;

    private async Task<(IReadOnlyList<IPersistentRepresentation> Events, long Highest)> ReplayAsync(
        string persistenceId, long from, long to, long max)
    {
        using var inbox = Inbox.Create(_system!);
        JournalFor(persistenceId).Tell(new ReplayMessages(from, to, max, persistenceId, inbox.Receiver), inbox.Receiver);
        var events = new List<IPersistentRepresentation>();
        while (true)
        {
            switch (await inbox.ReceiveAsync(Patience))
            {
                case ReplayedMessage replayed: events.Add(replayed.Persistent); break;
                case RecoverySuccess done: return (events, done.HighestSequenceNr);
                case var other: throw new InvalidOperationException($"The journal answered {other}.");
            }
        }
    }

    /// <summary>The rows of a persistent actor, without what differs each time: time and writer.</summary>
    public IReadOnlyList<string> Rows(string persistenceId) => _database.Rows(persistenceId);

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _database.Dispose();
    }

    private IActorRef Journal => Persistence.Instance.Apply(_system!).JournalFor(null);

    private IActorRef JournalFor(string persistenceId)
    {
        _opened!.Join(persistenceId);
        return Journal;
    }

    private async Task StopAsync()
    {
        if (_system is not null) await _system.Terminate();
        _opened?.Dispose();
    }

    private sealed class NotToBeStored(IActorRef sender) : IPersistentEnvelope
    {
        public object Payload => "not to be stored";

        public IActorRef Sender => sender;

        public int Size => 1;
    }

    public sealed class RejectedException(Exception cause) : Exception(cause.Message, cause);
}
