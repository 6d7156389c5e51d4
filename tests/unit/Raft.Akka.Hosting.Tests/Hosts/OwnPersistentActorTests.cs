using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Raft.Actors.Persistence;
using Raft.Actors.Persistence.Import;
using Raft.Actors.Persistence.Query;
using Raft.Actors.StateMachines.KeyValue;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>The application's persistent actors. Each test follows the advice of the errors that it meets.</summary>
public sealed class OwnPersistentActorTests : IDisposable
{
    private const string NodeJournal = "akka.persistence.journal.sql";
    private const string RaftJournal = "akka.persistence.journal.raft";
    private const string RaftSnapshots = "akka.persistence.snapshot-store.raft";
    private const string Import = "RaftPersistenceImport.FromNodeJournalAsync";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task One_in_the_journal_of_its_node_recovers_only_once_it_is_imported()
    {
        await using (var former = await StartAsync(persistence: null, isFormer: true))
        {
            await RunAsync(former, new("emptied"), 7, "compact");
            await RunAsync(former, new("raft-trip-n1"), 1, "compact", 2, 3);
        }

        await using (var without = await StartAsync(persistence: null))
        {
            Assert.Contains("Call AddPersistence", await RunAsync(without, new("emptied")));
            Assert.Contains("Call AddPersistence", await RunAsync(without, new("emptied", NodeJournal)));
        }

        await using var service = await StartAsync(_ => { });
        Assert.Contains("SnapshotPluginId unset", await RunAsync(service, new("emptied", NodeJournal)));
        Assert.Contains(Import, await RunAsync(service, new("emptied")));
        Assert.Equal("5", await RunAsync(service, new("new"), 5));

        var system = service.Get<ActorSystem>();
        Assert.Equal(2, await RaftPersistenceImport.FromNodeJournalAsync(system));

        var tagged = await system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
            .CurrentEventsByTag("paid", Offset.NoOffset()).RunWith(Sink.Seq<EventEnvelope>(), system.Materializer());
        Assert.Equal(["5", "2", "3"], tagged.Select(envelope => envelope.Event));
        Assert.Equal(0, await RaftPersistenceImport.FromNodeJournalAsync(system));
        Assert.Equal("8", await RunAsync(service, new("emptied"), 1));
        Assert.Equal("8", await RunAsync(service, new("emptied")));
        Assert.Equal("6", await RunAsync(service, new("raft-trip-n1")));
    }

    [Fact]
    public async Task An_import_copies_none_without_its_snapshot_unless_it_is_named()
    {
        await using (var former = await StartAsync(persistence: null, isFormer: true, snapshots: "elsewhere"))
        {
            await RunAsync(former, new("ann"), 7, "compact", 1);
            await RunAsync(former, new("queue"), 1, "forget", 2);
        }

        await using var service = await StartAsync(_ => { });
        Task ImportAsync(params string[] named) => RaftPersistenceImport.FromNodeJournalAsync(service.Get<ActorSystem>(), named);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => ImportAsync("queue"));
        Assert.Contains($"ann are deleted, and {_root.File("snapshots")} has no snapshot", refusal.Message);
        Assert.Contains(Import, await RunAsync(service, new("ann")));

        Directory.CreateDirectory(_root.File("snapshots"));
        foreach (var file in Directory.GetFiles(_root.File("elsewhere")))
            File.Copy(file, Path.Combine(_root.File("snapshots"), Path.GetFileName(file)));
        refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => ImportAsync());
        Assert.Contains("queue are deleted", refusal.Message);

        await ImportAsync("queue");
        Assert.Equal(("8", "2"), (await RunAsync(service, new("ann")), await RunAsync(service, new("queue"))));
    }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData("compact")]
    [InlineData("save")]
    public async Task One_that_has_only_its_snapshots_in_Raft_keeps_them(string command)
    {
        await using (var former = await StartAsync(NotDefault, isFormer: true))
            await RunAsync(former, new("ann", Snapshots: RaftSnapshots), 7, command, 1);
        Directory.CreateDirectory(_root.File("snapshots"));

        await using var service = await StartAsync(_ => { });
        var system = service.Get<ActorSystem>();
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => RaftPersistenceImport.FromNodeJournalAsync(system));
        Assert.Contains("name it in withoutSnapshot", refusal.Message);

        await RaftPersistenceImport.FromNodeJournalAsync(system, withoutSnapshot: ["ann"]);
        Assert.Equal("8", await RunAsync(service, new("ann")));
    }

    [Fact]
    public async Task One_that_names_the_journal_of_its_node_is_sent_to_its_events_in_the_Raft_journal()
    {
        await using (var former = await StartAsync(NotDefault, isFormer: true))
        {
            await RunAsync(former, new("local"), 7);
            await RunAsync(former, new("replicated", RaftJournal, RaftSnapshots), 5);
        }

        const string Advice = $"JournalPluginId to {RaftJournal} and its SnapshotPluginId to {RaftSnapshots}";
        await using var service = await StartAsync(NotDefault);
        Assert.Contains(Advice, await RunAsync(service, new("replicated")));
        Assert.Contains(Advice, await RunAsync(service, new("replicated", NodeJournal)));
        Assert.Equal("5", await RunAsync(service, new("replicated", RaftJournal, RaftSnapshots)));

        Assert.Contains(Import, await RunAsync(service, new("local", RaftJournal, RaftSnapshots)));
        await RaftPersistenceImport.FromNodeJournalAsync(service.Get<ActorSystem>());
        Assert.Equal("7", await RunAsync(service, new("local", RaftJournal, RaftSnapshots)));
    }

    [Fact]
    public async Task One_with_two_histories_recovers_once_the_former_is_ignored()
    {
        string[] split = ["shorter", "equal", "longer", "deleted"];
        await using (var former = await StartAsync(NotDefault, isFormer: true))
        {
            foreach (var id in split) await RunAsync(former, new(id, RaftJournal, RaftSnapshots), 100, 200);
            await RunAsync(former, new("shorter"), 1);
            await RunAsync(former, new("equal"), 1, 2);
            await RunAsync(former, new("longer"), 1, 2, 3);
            await RunAsync(former, new("deleted"), 1, "compact");
            await RunAsync(former, new("bob"), 4);
        }

        await using (var both = await StartAsync(_ => { }))
        {
            foreach (var id in split) Assert.Contains($"IgnoreFormerEvents return true for {id}", await RunAsync(both, new(id)));
            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
                () => RaftPersistenceImport.FromNodeJournalAsync(both.Get<ActorSystem>()));
            Assert.Contains("IgnoreFormerEvents", refusal.Message);
        }

        await using var service = await StartAsync(options => options.IgnoreFormerEvents = id => split.Contains(id));
        Assert.Equal(1, await RaftPersistenceImport.FromNodeJournalAsync(service.Get<ActorSystem>()));
        foreach (var id in split) Assert.Equal("300", await RunAsync(service, new(id)));
        Assert.Equal("4", await RunAsync(service, new("bob")));
    }

    private static void NotDefault(RaftPersistenceOptions options) => options.IsDefaultPlugin = false;

    /// <summary>Returns the wallet's sum after some commands, or why it has not recovered.</summary>
    private static async Task<string> RunAsync(Service service, Names names, params object[] commands)
    {
        var recovered = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var wallet = service.Get<ActorSystem>().ActorOf(Props.Create(() => new Wallet(names, recovered)));
        if (await recovered.Task.WaitAsync(Patience) is { } refusal) return refusal;
        foreach (var command in commands) await wallet.Ask<string>(command, Patience);
        return await wallet.Ask<string>("read", Patience);
    }

    /// <param name="persistence">Sets the options of <c>AddPersistence</c>; null not to call it.</param>
    /// <param name="isFormer">Whether the journal of the node is the default, as in 0.5.</param>
    /// <param name="snapshots">The folder of the local snapshot store.</param>
    private Task<Service> StartAsync(
        Action<RaftPersistenceOptions>? persistence, bool isFormer = false, string snapshots = "snapshots")
    {
        var builder = Service.Builder(_root, "Production");
        var folder = _root.File(snapshots).Replace('\\', '/');
        builder.Services.AddAkka("service", akka =>
        {
            akka.AddHocon($"akka.persistence.snapshot-store.local.dir = \"{folder}\"", HoconAddMode.Prepend);
            if (isFormer) Raft.Actors.Sqlite.SqliteHostingExtensions.WithSqliteJournal(akka, _root.File("data/n1"));
        });
        return Service.StartAsync(builder.UseRaft(raft =>
        {
            raft.AddStateMachine<KeyValueStore>("keys");
            if (persistence is not null) raft.AddPersistence(persistence);
        }).Build());
    }

    private sealed record Names(string Id, string Journal = "", string Snapshots = "");

    private sealed class Wallet : UntypedPersistentActor
    {
        private readonly TaskCompletionSource<string?> _recovered;
        private IActorRef _asker = ActorRefs.Nobody;
        private int _sum;
        private bool _compacts;

        public Wallet(Names names, TaskCompletionSource<string?> recovered) =>
            (PersistenceId, JournalPluginId, SnapshotPluginId, _recovered) =
                (names.Id, names.Journal, names.Snapshots, recovered);

        public override string PersistenceId { get; }

        protected override void OnRecover(object message)
        {
            if ((message is SnapshotOffer offer ? offer.Snapshot : message) is string amount) _sum += int.Parse(amount, null);
            if (message is RecoveryCompleted) _recovered.TrySetResult(null);
        }

        protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
            _recovered.TrySetResult(reason.Message);

        protected override void OnCommand(object message)
        {
            if (message is string) _asker = Sender;
            switch (message)
            {
                case int amount: Persist(new Tagged($"{amount}", ["paid"]), _ => Sender.Tell($"{_sum += amount}")); break;
                case "compact" or "save":
                    _compacts = message is "compact";
                    SaveSnapshot($"{_sum}");
                    break;
                case "forget":
                case SaveSnapshotSuccess when _compacts: DeleteMessages(LastSequenceNr); break;
                default: _asker.Tell($"{_sum}"); break;
            }
        }
    }
}
