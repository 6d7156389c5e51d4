using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Persistence.Query;
using Raft.Actors.Sqlite;

namespace Raft.Actors.Persistence.Tests;

/// <summary>A service of one process.</summary>
internal sealed class Service(IHost host) : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public ActorSystem System => host.Services.GetRequiredService<ActorSystem>();

    public RaftReadJournal Queries => System.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);

    public static async Task<Service> StartAsync(TempFolder folder, int groups = 1, bool isSqliteFirst = true)
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddAkka("test", akka =>
        {
            akka.AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Append);
            if (isSqliteFirst) akka.WithSqliteJournal(folder.Path);
            var member = $"n1=127.0.0.1:{RaftProcess.FreePorts(1)}";
            akka.WithRaftPersistence(persistence =>
            {
                persistence.Groups = groups;
                persistence.Raft = raft => (raft.NodeId, raft.Members) = ("n1", [member]);
                persistence.Journal = journal => journal.AddWriteEventAdapter<Tagger>("tagger", [typeof(string)]);
            });
            if (!isSqliteFirst) akka.WithSqliteJournal(folder.Path);
        });
        var host = builder.Build();
        await host.StartAsync();
        return new Service(host);
    }

    public IActorRef Open(string id) => System.ActorOf(Props.Create(() => new Diary(id)));

    public async Task<T[]> AllAsync<T>(Source<T, Akka.NotUsed> source) =>
        [.. await source.RunWith(Sink.Seq<T>(), System.Materializer()).WaitAsync(Patience)];

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }
}

internal sealed class Tagger : IWriteEventAdapter
{
    public string Manifest(object evt) => "";

    public object ToJournal(object evt) => evt switch
    {
        "overtagged" => new Tagged(evt, [new string('t', 20_000)]),
        "unadaptable" => throw new InvalidOperationException("The adapter failed."),
        string text when text.StartsWith("red", StringComparison.Ordinal) => new Tagged(evt, ["red"]),
        _ => evt,
    };
}

/// <summary>Persists an array of texts at once. It answers anything else with its texts.</summary>
internal sealed class Diary(string id) : UntypedPersistentActor
{
    private readonly List<string> _texts = [];
    private IActorRef _asker = ActorRefs.Nobody;

    public override string PersistenceId => id;

    protected override void OnRecover(object message)
    {
        if (message is string text) _texts.Add(text);
        if (message is SnapshotOffer offer) _texts.AddRange((string[])offer.Snapshot);
    }

    protected override void OnCommand(object message)
    {
        switch (message)
        {
            case string[] texts:
                PersistAll(texts, _texts.Add);
                DeferAsync("done", Sender.Tell);
                break;
            case "compact":
                _asker = Sender;
                SaveSnapshot(_texts.ToArray());
                break;
            case SaveSnapshotSuccess: DeleteMessages(long.MaxValue); break;
            case DeleteMessagesSuccess: _asker.Tell("done"); break;
            default: Sender.Tell(string.Join(' ', _texts)); break;
        }
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) => Sender.Tell(cause.Message);

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) => Sender.Tell(cause.Message);
}

internal static class Diaries
{
    public static Task<string> WriteAsync(this IActorRef diary, params string[] texts) =>
        diary.Ask<string>(texts, Service.Patience);

    public static Task<string> ReadAsync(this IActorRef diary) => diary.Ask<string>("read", Service.Patience);
}
