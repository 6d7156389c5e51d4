using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Storage.Services;

/// <summary>What every journal of the packages does for a service that makes its one call.</summary>
public abstract class JournalSuite : IAsyncLifetime
{
    private const string Catalog = RaftGroups.SystemGroup;

    private static readonly string[] AllGroups = ["a", Catalog, "tenant"];

    private readonly Dictionary<string, JournalService> _running = [];
    private Action<RaftOptions> _options = _ => { };
    private string[] _members = JournalService.Members(1);

    private protected TempFolder Root { get; } = new();

    /// <summary>What tells the commands of <c>raft</c> where the journal is.</summary>
    private protected virtual Dictionary<string, string> Variables => [];

    public virtual Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await StopAsync([.. _running.Keys]);
        Root.Dispose();
    }

    [JournalFact]
    public async Task Groups_keep_their_data_over_a_restart_and_a_dropped_one_is_deleted()
    {
        var service = await StartAsync("n1", "a", Catalog);
        await service.Groups.CreateAsync("tenant", JournalService.Kind);
        var dropped = (await service.Groups.CreateAsync("dropped", JournalService.Kind)).Settings.Group;
        foreach (var group in new[] { "a", "tenant", "dropped" }) await service.PutAsync(group, "key");
        await service.Groups.DropAsync("dropped");
        await Eventually.TrueAsync(() => EventsOf("n1", $"raft-{dropped}-n1") == 0);
        await StopAsync("n1");

        service = await StartAsync("n1", "a", Catalog);

        Assert.True(await service.HasAsync("a", "key"));
        Assert.True(await service.HasAsync("tenant", "key"));
    }

    [JournalFact]
    public async Task A_failed_start_releases_the_journal()
    {
        ActorSystem? failed = null;
        async Task FailAsync(ActorSystem system, IActorRegistry registry)
        {
            failed = system;
            await RaftGroups.Get(system).GetClient("a").ProposeAsync("any"u8.ToArray());
            throw new InvalidDataException("The service itself fails.");
        }

        await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync("n1", "a", "not a name"));
        await Assert.ThrowsAsync<InvalidDataException>(() => StartAsync("n1", ["a"], akka => akka.AddStartup(FailAsync)));

        // Akka.Hosting waits only three seconds for the end of the ActorSystem.
        await failed!.WhenTerminated.WaitAsync(JournalService.Patience);
        var service = await StartAsync("n1", "a");

        await service.PutAsync("a", "key");
        Assert.True(await service.HasAsync("a", "key"));
    }

    [JournalFact]
    public async Task No_acknowledged_command_is_lost_with_the_newest_events_of_one_node()
    {
        _members = JournalService.Members(3);
        string[] configured = ["a", "b", Catalog], stores = ["a", "b", "tenant"];
        foreach (var node in new[] { "n1", "n2", "n3" }) await StartAsync(node, configured);
        await _running["n1"].Groups.CreateAsync("tenant", JournalService.Kind);
        foreach (var group in stores.Append(Catalog))
            await Task.WhenAll(_running.Values.Select(service => service.UntilAsync(group, s => s.CommitIndex.Value > 0)));
        await StopAsync("n2", "n3");
        BeginNewestEvents();
        await StartAsync("n2", configured);
        var commands = stores.SelectMany(group => Enumerable.Range(0, 20).Select(i => (group, key: $"key-{i}"))).ToArray();
        await Task.WhenAll(commands.Select(command => _running["n1"].PutAsync(command.group, command.key)));
        await KillAsync("n1", "n2");

        LoseNewestEvents("n2");
        var n2 = await StartAsync("n2", configured);
        var n3 = await StartAsync("n3", configured);

        // With its vote, n2 and n3 would elect a leader that lacks the commands.
        foreach (var group in configured) Assert.NotNull(n2.Groups.GetGroup(group).Settings.JournalLoss);
        foreach (var group in configured) await n2.UntilAsync(group, status => status.AwaitsReadmission);
        await StartAsync("n1", configured);
        Assert.NotNull((await n2.GroupAsync("tenant")).Settings.JournalLoss);
        Assert.All(await Task.WhenAll(commands.Select(command => n3.HasAsync(command.group, command.key))), Assert.True);
        foreach (var group in stores) await n2.UntilAsync(group, status => !status.AwaitsReadmission);
    }

    [JournalFact]
    public async Task A_loss_waits_for_a_group_that_starts_later_and_does_not_concern_a_new_one()
    {
        await (await StartAsync("n1", "a")).PutAsync("a", "key");
        await StopAsync("n1");
        BeginNewestEvents();
        await (await StartAsync("n1", "a", "later")).PutAsync("later", "key");
        await KillAsync("n1");
        LoseNewestEvents("n1");
        var events = EventsOf("n1", "raft-a-n1");
        Assert.NotNull((await StartAsync("n1", "a")).Groups.GetGroup("a").Settings.JournalLoss);
        await Eventually.TrueAsync(() => EventsOf("n1", "raft-a-n1") > events);
        await StopAsync("n1");

        var service = await StartAsync("n1", "a", "later", "new");

        Assert.Equal(
            ["later"], service.Groups.Names.Where(name => service.Groups.GetGroup(name).Settings.JournalLoss is not null));
        await service.PutAsync("new", "key");
    }

    [JournalFact]
    public async Task A_recovery_that_is_left_in_place_is_not_done_again_when_the_journal_has_lost_it()
    {
        var service = await StartAsync("n1", "a");
        await service.PutAsync("a", "key");
        var former = await service.ClusterOfAsync("a");
        Task<JournalService> RecoverAsync(string cluster)
        {
            _options = raft => raft.Recovery = JournalService.Recovery(cluster, [former]);
            return StartAsync("n1", "a");
        }

        await StopAsync("n1");
        BeginNewestEvents();
        await (await RecoverAsync("rescue")).PutAsync("a", "acknowledged");
        await KillAsync("n1");
        LoseNewestEvents("n1");

        // At the second start, the node has recorded the loss and is told no more.
        for (var start = 0; start < 2; start++)
        {
            Assert.Equal(former, await (await RecoverAsync("rescue")).ClusterOfAsync("a"));
            await StopAsync("n1");
        }

        Assert.True(await (await RecoverAsync("anew")).HasAsync("a", "key"));
    }

    [JournalFact]
    public async Task A_journal_that_was_emptied_for_a_restore_has_lost_nothing_afterwards()
    {
        var service = await StartAsync("n1", "a");
        await service.PutAsync("a", "key");
        using var backup = new MemoryStream();
        await BackUpAsync(service, backup);
        await StopAsync("n1");
        Empty("n1");

        await using (var node = await RaftOfflineNode.OpenAsync("service", "n1", akka => AddJournal(akka, "n1")))
            await node.RestoreAsync(new MemoryStream(backup.ToArray()), ["n1"]);
        service = await StartAsync("n1", "a");

        Assert.Null(service.Groups.GetGroup("a").Settings.JournalLoss);
        Assert.True(await service.HasAsync("a", "key"));
    }

    [JournalFact]
    public async Task Raft_restore_replaces_the_journals_of_all_nodes()
    {
        var n1 = await StartWithDataAsync();
        var former = await ClustersOfAsync(n1);
        await using (var file = File.Create(Root.File("backup"))) await BackUpAsync(n1, file);
        await n1.PutAsync("a", "later");
        await StopAsync("n1", "n2");
        Directory.Delete(Root.File("n1"), recursive: true);

        await CommandLine.ExpectAsync(
            ExitCode.Done, ["restore", Root.File("backup"), "--data", Root.File("n1"), "--members", "n1,n2"], Variables);

        await ExpectNewClustersAsync(former);
        Assert.False(await _running["n2"].HasAsync("a", "later"));
    }

    [JournalFact]
    public async Task Raft_recover_continues_all_groups_and_the_other_node_starts_empty()
    {
        _options = raft => raft.JournalCluster = "shop";
        var former = await ClustersOfAsync(await StartWithDataAsync());
        await StopAsync("n1", "n2");

        await CommandLine.ExpectAsync(
            ExitCode.Done, ["recover", "--data", Root.File("n1"), "--members", "n1,n2", "--yes"], Variables);

        await ExpectNewClustersAsync(former);
    }

    [JournalFact]
    public async Task A_recovery_in_code_continues_all_groups()
    {
        var former = await ClustersOfAsync(await StartWithDataAsync());
        await StopAsync("n1", "n2");
        Empty("n2");

        _options = raft => raft.Recovery = JournalService.Recovery("rescue", former) with { Others = [new("n2")] };

        await ExpectNewClustersAsync(former);
    }

    [JournalFact]
    public async Task The_backup_of_one_group_is_restored_under_the_name_of_its_journals_and_only_for_the_same_members()
    {
        _options = raft => raft.JournalCluster = "shop";
        var service = await StartAsync("n1", "a");
        await service.PutAsync("a", "key");
        using var backup = new MemoryStream();
        await (await service.Groups.GetGroup("a").OpenCurrentBackupAsync(JournalService.Patience)).CopyToAsync(backup);
        await StopAsync("n1");

        await using (var node = await RaftOfflineNode.OpenAsync("service", "n7", akka => AddJournal(akka, "n7")))
        {
            Task<ClusterId> RestoreAsync(params string[] members) =>
                node.RestoreAsync(new MemoryStream(backup.ToArray()), members, "a");
            Assert.Equal(await RestoreAsync("n7", "n8", "n9"), await RestoreAsync("n9", "n8", "n7"));

            var refused = await Assert.ThrowsAsync<IOException>(() => RestoreAsync("n7", "n8"));

            Assert.Contains("with the members n7, n8, n9", refused.Message, StringComparison.Ordinal);
        }

        Assert.NotEqual(0, EventsOf("n7", "shop/a/n7"));
    }

    [JournalFact]
    public async Task A_service_whose_groups_are_all_restored_one_by_one_starts_and_can_get_further_ones()
    {
        var service = await StartAsync("n1", "a", "b");
        var backups = new Dictionary<string, MemoryStream> { ["a"] = new(), ["b"] = new() };
        foreach (var (group, backup) in backups)
        {
            await service.PutAsync(group, "key");
            await (await service.Groups.GetGroup(group).OpenCurrentBackupAsync(JournalService.Patience)).CopyToAsync(backup);
        }

        await StopAsync("n1");
        await using (var node = await RaftOfflineNode.OpenAsync("service", "n7", akka => AddJournal(akka, "n7")))
        {
            foreach (var (group, backup) in backups) await node.RestoreAsync(new MemoryStream(backup.ToArray()), ["n7"], group);
        }

        _members = [$"n7{_members[0]["n1".Length..]}"];
        service = await StartAsync("n7", "a", "b");
        foreach (var group in backups.Keys) await service.PutAsync(group, "other");
        await StopAsync("n7");
        await (await StartAsync("n7", "a", "b", "c")).PutAsync("c", "key");
    }

    [JournalFact]
    public async Task A_service_whose_store_was_restored_without_its_name_says_to_repeat_that()
    {
        var service = await StartAsync("n1", "a");
        await service.PutAsync("a", "key");
        await using (var file = File.Create(Root.File("backup")))
            await (await service.Groups.GetGroup("a").OpenCurrentBackupAsync(JournalService.Patience)).CopyToAsync(file);
        await StopAsync("n1");
        await CommandLine.ExpectAsync(
            ExitCode.Done, ["restore", Root.File("backup"), "--data", Root.File("n7"), "--members", "n7"], Variables);
        _members = [$"n7{_members[0]["n1".Length..]}"];

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync("n7", "a"));

        Assert.True(refused.Message.Contains("repeat that with --group", StringComparison.Ordinal), refused.Message);
    }

    [JournalFact]
    public async Task Every_group_measures_the_disk_and_has_the_metrics_of_the_journal()
    {
        var service = await StartAsync("n1", "a", Catalog);
        RaftGroup[] groups = [service.Groups.GetGroup("a"), await service.Groups.CreateAsync("tenant", JournalService.Kind)];
        var measured = new List<object?>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "raft.journal.read_only" && Equals(instrument.Meter.Scope, groups[0].Scope))
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, _, tags, _) => measured.Add(tags[0].Value));
        listener.Start();

        var diagnoses = await Task.WhenAll(groups.Select(group => Eventually.GetAsync(
            async () => (await group.Inspection.DiagnoseAllAsync(JournalService.Patience)).Single().Disk,
            disk => disk is not { Problem: not null })));

        Assert.All(diagnoses, disk => Assert.NotEmpty(disk!.SyncMicroseconds));
        listener.RecordObservableInstruments();
        Assert.All(groups, group => Assert.Contains(group.Settings.Group.Value, measured));
    }

    [JournalFact]
    public async Task A_services_own_actor_writes_tags_deletes_and_recovers()
    {
        var service = await StartAsync("n1", ["a"], Diary.AddQueries);
        await Diary.RunAsync(service.System, Recovery.Default, "one", "two", "three", 1);
        await StopAsync("n1");

        service = await StartAsync("n1", ["a"], Diary.AddQueries);

        Assert.Equal("two three four (4)", await Diary.RunAsync(service.System, Recovery.Default, "four"));
        Assert.Equal("two (4)", await Diary.RunAsync(service.System, new(SnapshotSelectionCriteria.None, long.MaxValue, 1)));
        Assert.Equal("two three four", await Diary.TaggedAsync(service.System));
    }

    /// <summary>Makes the one call.</summary>
    private protected abstract void AddJournal(AkkaConfigurationBuilder akka, string node);

    /// <summary>Returns the number of events of a persistent actor that are not deleted.</summary>
    private protected abstract long EventsOf(string node, string persistenceId);

    /// <summary>What a stopped node writes from now on is what it will lose.</summary>
    private protected abstract void BeginNewestEvents();

    /// <summary>Loses those events of a killed node.</summary>
    private protected abstract void LoseNewestEvents(string node);

    /// <summary>Deletes all events of a stopped node, and leaves its marks.</summary>
    private protected abstract void Empty(string node);

    private protected Task<JournalService> StartAsync(string node, params string[] groups) => StartAsync(node, groups, _ => { });

    private protected async Task<JournalService> StartAsync(
        string node, string[] groups, Action<AkkaConfigurationBuilder> more) => _running[node] =
        await JournalService.StartAsync(akka =>
        {
            AddJournal(akka, node);
            JournalService.AddGroups(
                akka,
                raft =>
                {
                    (raft.NodeId, raft.Members) = (node, [.. _members]);
                    _options(raft);
                },
                groups);
            more(akka);
        });

    private protected async Task RecoverFromStateStoresAsync()
    {
        _options = raft => (raft.StateStore, raft.StateStoreAfterBytes) = (StateStoreMode.Durable, 1);
        var service = await StartWithDataAsync();
        var former = await ClustersOfAsync(service);
        foreach (var group in new[] { "a", "tenant" })
        {
            // As a follower, n1 may not have applied the write yet, and an empty state gets no store.
            var own = service.Groups.GetGroup(group);
            var written = (await own.GetStatusAsync(JournalService.Patience)).LastLogIndex;
            await Eventually.TrueAsync(async () => (await own.GetStatusAsync(JournalService.Patience)).LastApplied >= written);
            await own.TakeSnapshotAsync(JournalService.Patience);
        }

        await StopAsync("n1", "n2");
        Assert.NotEmpty(Directory.GetDirectories(Path.Combine(Root.File("n1"), "state-stores")));

        await CommandLine.ExpectAsync(
            ExitCode.Done, ["recover", "--data", Root.File("n1"), "--members", "n1,n2", "--yes"], Variables);

        await ExpectNewClustersAsync(former);
    }

    private protected async Task StopAsync(params string[] nodes)
    {
        await Task.WhenAll(nodes.Select(node => _running[node].DisposeAsync().AsTask()));
        foreach (var node in nodes) _running.Remove(node);
    }

    /// <summary>Stops nodes, and leaves their folders as a SIGKILL would.</summary>
    private protected virtual async Task KillAsync(params string[] nodes)
    {
        foreach (var node in nodes) Journals.CopyAsKilled(Root.File(node), Root.File($"killed-{node}"));
        await StopAsync(nodes);
        foreach (var node in nodes)
        {
            Directory.Delete(Root.File(node), recursive: true);
            Directory.Move(Root.File($"killed-{node}"), Root.File(node));
        }
    }

    /// <summary>Runs n1 and n2 with data in a configured and in a created group.</summary>
    private async Task<JournalService> StartWithDataAsync()
    {
        _members = JournalService.Members(2);
        var n1 = await StartAsync("n1", "a", Catalog);
        await StartAsync("n2", "a", Catalog);
        await n1.Groups.CreateAsync("tenant", JournalService.Kind);
        foreach (var group in new[] { "a", "tenant" }) await n1.PutAsync(group, "key");
        return n1;
    }

    /// <summary>On a busy machine a leader may step down, and a backup is refused until there is another.</summary>
    private static Task BackUpAsync(JournalService service, Stream target) => Eventually.TrueAsync(async () =>
    {
        try
        {
            await (await service.Groups.OpenBackupAsync()).CopyToAsync(target);
            return true;
        }
        catch (NoAnswerException) when (target.Length == 0)
        {
            return false;
        }
    });

    /// <summary>Starts n1, and n2 with an empty folder: both vote in new clusters, which have the data.</summary>
    private async Task ExpectNewClustersAsync(ClusterId[] former)
    {
        Directory.Delete(Root.File("n2"), recursive: true);
        await StartAsync("n1", "a", Catalog);
        var n2 = await StartAsync("n2", "a", Catalog);
        Assert.DoesNotContain(await n2.ClusterOfAsync("a"), former);
        foreach (var group in AllGroups) await n2.UntilAsync(group, s => s.Members.Count == 2 && !former.Contains(s.ClusterId));
        foreach (var group in new[] { "a", "tenant" }) Assert.True(await n2.HasAsync(group, "key"));
    }

    private static Task<ClusterId[]> ClustersOfAsync(JournalService service) =>
        Task.WhenAll(AllGroups.Select(service.ClusterOfAsync));
}
