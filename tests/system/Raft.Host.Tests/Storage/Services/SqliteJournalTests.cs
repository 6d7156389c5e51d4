using System.Globalization;
using System.Text;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Sql;
using Akka.Serialization;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Inspection;
using Raft.Actors.Sql;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines.KeyValue;
using Xunit;

namespace Raft.Host.Tests.Storage.Services;

/// <summary><c>WithSqliteJournal</c>.</summary>
[Trait(Lane.Name, Lane.CI)]
public sealed class SqliteJournalTests : JournalSuite
{
    [Theory]
    [InlineData("")]
    [InlineData("tag-write-mode = Csv")]
    [InlineData("default.journal.table-name = events")]
    public async Task A_services_own_actor_and_its_queries_go_on_in_the_tables_of_the_plain_plugin(string setting)
    {
        void Own(AkkaConfigurationBuilder akka) =>
            Diary.AddQueries(akka.AddHocon($"akka.persistence.journal.sql {{ {setting} }}", HoconAddMode.Prepend));
        await using (var former = await JournalService.StartAsync(akka => Own(AsInRelease(akka))))
        {
            await Diary.RunAsync(former.System, Recovery.Default, "one", "two");
        }

        var service = await StartAsync("n1", ["a"], Own);

        Assert.Equal("one two three (3)", await Diary.RunAsync(service.System, Recovery.Default, "three", 1));
        Assert.Equal("two three", await Diary.TaggedAsync(service.System));
        await service.PutAsync("a", "key");
    }

    [JournalFact]
    public Task Raft_recover_continues_groups_that_have_a_state_store() => RecoverFromStateStoresAsync();

    [Fact]
    public async Task An_event_adapter_gets_the_same_manifest_as_from_the_plain_plugin()
    {
        static void Adapt(AkkaConfigurationBuilder akka) => akka.AddHocon(
            $$"""
            akka.persistence.journal.sql.event-adapters.shown = "{{typeof(ManifestShown).AssemblyQualifiedName}}"
            akka.persistence.journal.sql.event-adapter-bindings { "System.String" = shown }
            akka.actor.serializers.versioned = "{{typeof(Versioned).AssemblyQualifiedName}}"
            akka.actor.serialization-bindings { "System.String" = versioned }
            """,
            HoconAddMode.Prepend);
        string before;
        await using (var former = await JournalService.StartAsync(akka => Adapt(AsInRelease(akka))))
        {
            await Diary.RunAsync(former.System, Recovery.Default, "one");
            before = await Diary.RunAsync(former.System, Recovery.Default);
        }

        var service = await StartAsync("n1", [], Adapt);

        Assert.Equal("one:v1 (1)", before);
        Assert.Equal(before, await Diary.RunAsync(service.System, Recovery.Default));
    }

    [Fact]
    public async Task The_folder_is_free_when_the_system_has_terminated_also_without_a_coordinated_shutdown()
    {
        var service = await StartAsync("n1", [], akka => akka.AddHocon(
            "akka.coordinated-shutdown.run-by-actor-system-terminate = off", HoconAddMode.Prepend));
        var isFree = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);

        // WhenTerminated waits for the newest callback, and the older ones follow it.
        service.System.RegisterOnTermination(() =>
        {
            using var locked = FolderLock.Take(Root.File("n1"));
            isFree.SetResult(locked is not null);
        });
        await service.System.Terminate();

        Assert.True(await isFree.Task);
    }

    [Fact]
    public async Task A_backup_does_not_leave_out_a_new_group_whose_log_only_other_nodes_have()
    {
        var members = JournalService.Members(2);
        Task<JournalService> StartWithAsync(string node, string kind) => StartAsync(node, [], akka => akka.WithRaftGroups(
            groups => groups.AddKind<KeyValueStore>(kind).Raft =
                raft => (raft.NodeId, raft.Members, raft.UnusedGroups) = (node, [.. members], JournalService.Kind)));
        var n1 = await StartWithAsync("n1", JournalService.Kind);
        await StartWithAsync("n2", JournalService.Kind);
        var id = (await n1.Groups.CreateAsync("new", JournalService.Kind)).Settings.Group;
        await n1.PutAsync("new", "key");
        await StopAsync("n2");
        var n2 = await StartWithAsync("n2", "another");
        await n2.UntilAsync(RaftGroups.SystemGroup, status => status.LeaderId is not null);
        await Eventually.TrueAsync(() => n2.Groups.All.Any(group => group.Id == id));
        var unformed = new CatalogEntry(
            "new", JournalService.Kind, long.Parse(id.Value[4..], CultureInfo.InvariantCulture), members, ["n1", "n2"]);

        await Assert.ThrowsAnyAsync<RaftGroupException>(
            () => new ServiceBackupTaking(n2.Groups, node: null, isStale: false).ChooseAsync([unformed], default));
    }

    [Fact]
    public async Task A_hold_of_effects_has_not_lasted_if_the_leader_has_a_new_term()
    {
        var service = await StartAsync("n1", "a");
        await service.PutAsync("a", "key");
        var group = service.Groups.GetGroup("a");
        await using var hold = new EffectsHold([ServedGroup.Of(group)], group.Settings.NodeId, JournalService.Patience);
        await hold.BeginAsync(JournalService.Patience, default);
        var term = (await group.GetStatusAsync(JournalService.Patience)).Term;
        var node = await service.System.ActorSelection("/user/raft-a/node").ResolveOne(JournalService.Patience);

        await node.GracefulStop(JournalService.Patience);
        await service.PutAsync("a", "later");
        await service.UntilAsync("a", status => status.Term > term);

        Assert.False(await hold.HasLastedAsync(default));
    }

    [Fact]
    public Task The_folder_exists_when_the_call_returns() =>
        StartAsync("n1", [], _ => Assert.True(Directory.Exists(Root.File("n1"))));

    [Fact]
    public async Task Each_group_notes_its_current_command_in_the_folder_until_it_stops()
    {
        var service = await StartAsync("n1", "a", "b");
        await service.PutAsync("a", "key");
        await service.PutAsync("b", "key");
        string[] Markers() => Directory.GetFiles(Root.File("n1"), "*.applying");

        Assert.Equal(["a.n1.applying", "b.n1.applying"], Markers().Select(Path.GetFileName).Order(StringComparer.Ordinal));
        await StopAsync("n1");
        Assert.Empty(Markers());
    }

    [Fact]
    public async Task After_a_failed_sync_nothing_is_written_no_group_is_live_and_the_folder_stays_locked()
    {
        var service = await StartAsync("n1", "a", "b");
        await service.PutAsync("a", "key");
        await service.PutAsync("b", "key");
        var events = EventsOf("n1", "raft-a-n1");
        var journal = (SqliteMonitor)JournalSetup.JournalOf(service.System)!;
        using var inbox = Inbox.Create(service.System);

        journal.Health.OnFailedSync("journal.db", new IOException("Input/output error"));

        var write = new AtomicWrite(new Persistent("more", events + 1, "raft-a-n1", sender: inbox.Receiver));
        Persistence.Instance.Apply(service.System).JournalFor(null).Tell(new WriteMessages([write], inbox.Receiver, 1), null);
        Assert.IsType<WriteMessagesFailed>(await inbox.ReceiveAsync(JournalService.Patience));
        foreach (var group in service.Groups.Names)
        {
            var live = await RaftHealth.LiveAsync(service.Groups.GetGroup(group), CancellationToken.None);
            Assert.Equal(HealthStatus.Unhealthy, live.Status);
            Assert.StartsWith("The disk failed to store what was written", live.Description, StringComparison.Ordinal);
        }

        await StopAsync("n1");
        Assert.True(File.Exists(Root.File("n1/journal.db-wal")));
        Assert.StartsWith("running", await File.ReadAllTextAsync(Root.File("n1/journal-state")), StringComparison.Ordinal);
        await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync("n1", "a"));
    }

    private protected override void AddJournal(AkkaConfigurationBuilder akka, string node) =>
        akka.WithSqliteJournal(Root.File(node));

    /// <summary>An ordinary connection would create the write-ahead log that a killed node has lost.</summary>
    private protected override long EventsOf(string node, string persistenceId)
    {
        var file = Root.File($"{node}/journal.db");
        var source = File.Exists(file + "-wal") ? file : $"\"file:{file}?immutable=1\"";
        using var connection = new SqliteConnection($"Data Source={source};Pooling=False");
        connection.Open();
        var sql = $"SELECT COUNT(*) FROM journal WHERE persistence_id = '{persistenceId}' AND deleted = 0";
        return long.Parse(JournalFile.Query(connection, sql), CultureInfo.InvariantCulture);
    }

    /// <summary>A stopped node has no write-ahead log.</summary>
    private protected override void BeginNewestEvents()
    {
        foreach (var folder in Directory.GetDirectories(Root.Path).Where(one => File.Exists($"{one}/journal.db")))
            File.Copy($"{folder}/journal.db", $"{folder}.earlier", overwrite: true);
    }

    /// <summary>On a slow machine, a checkpoint has moved some of them from the write-ahead log into the database.</summary>
    private protected override void LoseNewestEvents(string node)
    {
        File.Delete(Root.File($"{node}/journal.db-wal"));
        File.Move(Root.File($"{node}.earlier"), Root.File($"{node}/journal.db"), overwrite: true);
    }

    private protected override void Empty(string node) => File.Delete(Root.File($"{node}/journal.db"));

    /// <summary>What the call configured in release db5aba17.</summary>
    private AkkaConfigurationBuilder AsInRelease(AkkaConfigurationBuilder akka)
    {
        var file = Path.Combine(Directory.CreateDirectory(Root.File("n1")).FullName, "journal.db");
        return akka
            .AddHocon(
                $$"""
                akka.persistence.journal.plugin = "akka.persistence.journal.sql"
                akka.persistence.journal.sql {
                  provider-name = "SQLite.MS"
                  connection-string = {{HoconText.Quoted($"Data Source={file};Pooling=False")}}
                }
                """,
                HoconAddMode.Prepend)
            .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append);
    }

#pragma warning disable CA1812 // The configuration names them.
    private sealed class Versioned(ExtendedActorSystem actorSystem) : SerializerWithStringManifest(actorSystem)
    {
        public override int Identifier => 4711;

        public override string Manifest(object o) => "v1";

        public override byte[] ToBinary(object obj) => Encoding.UTF8.GetBytes((string)obj);

        public override object FromBinary(byte[] bytes, string manifest) => Encoding.UTF8.GetString(bytes);
    }

    private sealed class ManifestShown : IReadEventAdapter
#pragma warning restore CA1812
    {
        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Single($"{evt}:{manifest}");
    }
}
