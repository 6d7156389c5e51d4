using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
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

    public static Task<Service> StartAsync(
        TempFolder folder, int groups = 1, bool isSqliteFirst = true, bool isDefault = true, Config? hocon = null) =>
        StartAsync(akka =>
        {
            if (hocon is not null) akka.AddHocon(hocon, HoconAddMode.Prepend);
            if (isSqliteFirst) akka.WithSqliteJournal(folder.Path);
            var member = $"n1=127.0.0.1:{RaftProcess.FreePorts(1)}";
            akka.WithRaftPersistence(persistence =>
            {
                (persistence.Groups, persistence.IsDefaultPlugin) = (groups, isDefault);
                persistence.Raft = raft => (raft.NodeId, raft.Members) = ("n1", [member]);
                persistence.Journal = journal => journal.AddWriteEventAdapter<Tagger>("tagger", [typeof(string)])
                    .AddEventAdapter<Splitter>("splitter", [typeof(int)]);
            });
            if (!isSqliteFirst) akka.WithSqliteJournal(folder.Path);
        });

    public static async Task<Service> StartAsync(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka(
            "test", akka => configure(akka.AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Append)));
        var host = builder.Build();
        await host.StartAsync();
        return new Service(host);
    }

    /// <summary>Returns the files with the rows of the state stores in a journal's folder.</summary>
    public static string[] RowFilesIn(string folder)
    {
        try
        {
            return Directory.GetFiles(folder, "*.sst", SearchOption.AllDirectories);
        }
        catch (DirectoryNotFoundException)
        {
            // A store is being deleted.
            return RowFilesIn(folder);
        }
    }

    public async Task<HealthStatus> ReadinessAsync() => (await host.Services.GetRequiredService<HealthCheckService>()
        .CheckHealthAsync(check => check.Tags.Contains("ready"))).Status;

    public IActorRef Open(string id) => System.ActorOf(Props.Create(() => new Diary(id, false)));

    public IActorRef OpenWithNamedPlugins(string id) => System.ActorOf(Props.Create(() => new Diary(id, true)));

    public async Task<T[]> AllAsync<T>(Source<T, Akka.NotUsed> source) =>
        [.. await source.RunWith(Sink.Seq<T>(), System.Materializer()).WaitAsync(Patience)];

    /// <summary>Runs a live query until the service stops.</summary>
    public Inbox<T> Follow<T>(Source<T, Akka.NotUsed> source)
    {
        var inbox = new Inbox<T>();
        _ = source.RunForeach(inbox.Add, System.Materializer()).ContinueWith(inbox.End, TaskScheduler.Default);
        return inbox;
    }

    /// <summary>Completes when the node next fails because it can't use its state store.</summary>
    public Task RestartOfNodeAsync()
    {
        var failed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        System.EventStream.Subscribe(System.ActorOf(Props.Create(() => new FailureListener(failed))), typeof(Error));
        return failed.Task.WaitAsync(Patience);
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }
}

internal sealed class Inbox<T>
{
    private readonly Channel<T> _items = Channel.CreateUnbounded<T>();

    public void Add(T item) => _items.Writer.TryWrite(item);

    public void End(Task source) => _items.Writer.TryComplete(source.Exception);

    public Task<T> NextAsync() => _items.Reader.ReadAsync().AsTask().WaitAsync(Service.Patience);

    public async Task<List<T>> NextAsync(int count)
    {
        var items = new List<T>();
        while (items.Count < count) items.Add(await NextAsync());
        return items;
    }
}

internal sealed class FailureListener(TaskCompletionSource failed) : UntypedActor
{
    protected override void OnReceive(object message)
    {
        if (message is Error { Cause: IOException cause } && cause.Message.Contains("state store", StringComparison.Ordinal))
            failed.TrySetResult();
    }
}

internal sealed class Tagger : IWriteEventAdapter
{
    public string Manifest(object evt) => evt is "half named" ? "m\udc00" : "";

    public object ToJournal(object evt) => evt switch
    {
        "overtagged" => new Tagged(evt, [new string('t', 20_000)]),
        "half tagged" => new Tagged(evt, ["t\ud800"]),
        "unadaptable" => throw new InvalidOperationException("The adapter failed."),
        string text when text.StartsWith("red", StringComparison.Ordinal) => new Tagged(evt, ["red"]),
        _ => evt,
    };
}

/// <summary>Reads a number as two events: the manifest that it has written, and the number.</summary>
internal sealed class Splitter : IEventAdapter
{
    public string Manifest(object evt) => "v1";

    public object ToJournal(object evt) => evt;

    public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Create(manifest, $"{evt}");
}

/// <summary>Persists an array of texts at once. It answers anything else with its texts.</summary>
internal sealed class Diary : UntypedPersistentActor
{
    private readonly List<string> _texts = [];
    private IActorRef _asker = ActorRefs.Nobody;

    public Diary(string id, bool namesPlugins)
    {
        PersistenceId = id;
        if (!namesPlugins) return;
        (JournalPluginId, SnapshotPluginId) = ("akka.persistence.journal.raft", "akka.persistence.snapshot-store.raft");
    }

    public override string PersistenceId { get; }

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
