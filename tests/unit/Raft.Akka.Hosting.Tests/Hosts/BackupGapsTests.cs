using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Raft.Actors.Archives;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines.KeyValue;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>What a backup lacks, and what only the backups have.</summary>
public sealed class BackupGapsTests : IDisposable
{
    private const string Unused = "UnusedGroups=tickets";

    private readonly TempFolder _root = new();

    private RaftBackupOptions Backups => new() { To = _root.File("backups") };

    private string Folder => _root.File("data");

    public void Dispose() => _root.Dispose();

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_node_that_is_to_restore_names_the_members_that_it_waits_for_and_stops_with_its_host()
    {
        var (to, port) = ($"Backup:To={Backups.To}", RaftProcess.FreePorts(2));
        await using (var first = await StartAsync(hasTickets: false, to)) await ArchiveAsync(first, "a");
        Directory.Delete(Folder, recursive: true);
        using var log = new LogLines();
        var builder = Service.Builder(
            _root,
            "Production",
            [to, "Backup:RestoreIfEmpty=true", "NodeId=n1", $"Members=n1=127.0.0.1:{port},n2=127.0.0.1:{port + 1}"]);
        builder.Logging.SetMinimumLevel(LogLevel.Information).AddProvider(log);
        var app = builder.UseRaft(raft => raft.AddLocks()).Build();
        var start = Task.Run(() => Service.StartAsync(app));
        await log.WithAsync("n1 restores once these members run: n2.");

        app.Lifetime.StopApplication();

        var stopped = await Assert.ThrowsAsync<RaftConfigurationException>(() => start);
        Assert.Contains("n1 was stopped before it had restored", stopped.Message, StringComparison.Ordinal);
    }

    /// <summary>A restore opens a base for its header, and then for its state.</summary>
    [Theory, Trait(Lane.Name, Lane.Soak)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_download_ends_with_its_host_and_the_next_start_restores(int opening)
    {
        var to = $"Backup:To={Backups.To}";
        await using (var first = await StartAsync(hasTickets: false, to)) await ArchiveAsync(first, "a");
        Directory.Delete(Folder, recursive: true);
        var (store, builder) = (new StallingStore(Backups.OpenStore(), opening), Service.Builder(_root, "Production"));
        builder.Services.AddAkka("service", akka => akka.WithRaftBackup(own => (own.Store, own.RestoreIfEmpty) = (store, true)));
        var app = builder.UseRaft(raft => raft.AddLocks()).Build();
        var start = Task.Run(() => Service.StartAsync(app));
        await await Task.WhenAny(store.Stalled, start);

        app.Lifetime.StopApplication();

        var stopped = await Assert.ThrowsAsync<RaftConfigurationException>(() => start);
        Assert.Contains("n1 was stopped before it had restored", stopped.Message, StringComparison.Ordinal);
        await using var second = await StartAsync(hasTickets: false, to, "Backup:RestoreIfEmpty=true");
        Assert.True(await HasAsync(second, "locks", "a"));
    }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task A_group_that_a_backup_left_out_does_not_begin_empty_until_it_is_dropped(bool isAutomatic, bool isPlaced)
    {
        var (placement, to) = ($"Placement={isPlaced}", $"Backup:To={Backups.To}");
        await using (var first = await StartAsync(hasTickets: true, placement, to)) await PutAsync(first, "tickets", "a");
        using var file = new MemoryStream();
        await using (var rolledBack = await StartAsync(hasTickets: false, placement, to, Unused))
        {
            await ArchiveAsync(rolledBack, "a");
            var backup = await rolledBack.Get<RaftGroups>().OpenBackupAsync();
            await backup.CopyToAsync(file);
            Assert.Equal("tickets", Assert.Single(backup.LeftOut).Value);
            var findings = await rolledBack.Get<RaftGroups>().DiagnoseAsync();
            Assert.Contains(findings, one => one.What.Contains("not name tickets", StringComparison.Ordinal));
        }

        file.Position = 0;
        await RestoreAsync(node => isAutomatic ? node.RestoreArchiveAsync(Backups, ["n1"]) : node.RestoreAsync(file, ["n1"]));

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync(hasTickets: true, placement));
        Assert.Contains("a backup that lacks tickets", refused.Message, StringComparison.Ordinal);
        await using (var restored = await StartAsync(hasTickets: false, placement, Unused))
        {
            Assert.True(await HasAsync(restored, "locks", "a"));
            Assert.Single((await restored.Get<RaftGroups>().OpenBackupAsync()).LeftOut);
        }

        await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync(hasTickets: true, placement));
        await using (var restored = await StartAsync(hasTickets: false, placement, Unused))
        {
            await Eventually.GetAsync(
                () => restored.Get<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains("ready")),
                report => report.Status == HealthStatus.Healthy);
            Assert.True(await restored.Get<RaftGroups>().DropAsync("tickets"));
            await Eventually.GetAsync(() => restored.Get<RaftGroups>().OpenBackupAsync(), backup => backup.LeftOut.Count == 0);
        }

        await using var anew = await StartAsync(hasTickets: !isPlaced, placement);
        Assert.False(await HasAsync(anew, isPlaced ? "locks" : "tickets", "b"));
    }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_sole_node_does_not_start_on_an_older_copy_of_its_folder(bool isPlaced)
    {
        var (placement, to) = ($"Placement={isPlaced}", $"Backup:To={Backups.To}");
        await GoBackAsync(placement, to);

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync(hasTickets: false, placement, to));

        Assert.Contains($"raft restore {Backups.To} --history 1", refused.Message, StringComparison.Ordinal);
        await using var accepted = await StartAsync(hasTickets: false, placement, $"Backup:To={_root.File("others")}");
        Assert.Equal((true, false), (await HasAsync(accepted, "locks", "a"), await HasAsync(accepted, "locks", "b")));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_change_of_the_backup_key_does_not_let_an_older_copy_start()
    {
        var (to, secret) = ($"Backup:To={Backups.To}", new string('1', 40));
        await GoBackAsync(to);
        var first = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => StartAsync(hasTickets: false, to, $"Backup:Key={secret}"));
        await RestoreAsync(node => node.RestoreArchiveAsync(Backups, ["n1"]));
        await using (var plain = await StartAsync(hasTickets: false, to)) await ArchiveAsync(plain, "c");
        await UndoAsync(async () =>
        {
            await using var encrypting = await StartAsync(hasTickets: false, to, $"Backup:Key={secret}");
            await ArchiveAsync(encrypting, "d", new() { To = Backups.To, Key = secret });
        });

        var former = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync(hasTickets: false, to));

        Assert.Contains("its data is an older copy. Nothing was changed", first.Message, StringComparison.Ordinal);
        Assert.Contains("with another backup key", former.Message, StringComparison.Ordinal);
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_sole_node_does_not_start_on_a_copy_from_before_its_service_grew()
    {
        var (port, to) = (RaftProcess.FreePorts(2), $"Backup:To={Backups.To}");
        var (one, two) = ($"Members=n1=127.0.0.1:{port}", $"Members=n1=127.0.0.1:{port},n2=127.0.0.1:{port + 1}");
        await using (var sole = await StartAsync(hasTickets: false, to, "NodeId=n1", one)) await ArchiveAsync(sole, "a");
        await UndoAsync(async () =>
        {
            await using var n1 = await StartAsync(hasTickets: false, to, "NodeId=n1", two);
            await using var n2 = await StartAsync(hasTickets: false, to, "NodeId=n2", two);
            var group = n1.Get<RaftGroups>().Reach("locks");
            await Eventually.TrueAsync(async () => (await group.GetClusterAsync(TimeSpan.FromSeconds(5))).Count(node =>
                node.Status is { IsChangingMembers: false, Members.Count: 2, Learners.Count: 0 }) == 2);
            await ArchiveAsync(n1, "b");
        });

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => StartAsync(hasTickets: false, to, "NodeId=n1", one));

        Assert.Contains("older copy", refused.Message, StringComparison.Ordinal);
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_sole_node_starts_although_its_backups_cannot_be_read()
    {
        var to = $"Backup:To={Backups.To}";
        await using (var first = await StartAsync(hasTickets: false, to)) await ArchiveAsync(first, "a");
        Directory.Delete(Backups.To!, recursive: true);
        await File.WriteAllTextAsync(Backups.To!, "");

        await using var again = await StartAsync(hasTickets: false, to);

        Assert.True(await HasAsync(again, "locks", "a"));
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_restore_to_an_earlier_time_starts_beside_the_later_writes()
    {
        var to = $"Backup:To={Backups.To}";
        var before = await GoBackAsync(to);

        await RestoreAsync(node => node.RestoreArchiveAsync(Backups, ["n1"], before));

        await using var restored = await StartAsync(hasTickets: false, to);
        Assert.Equal((true, false), (await HasAsync(restored, "locks", "a"), await HasAsync(restored, "locks", "b")));
    }

    private static async Task PutAsync(Service service, string group, string key) =>
        await new KeyValueClient(service.Get<RaftGroups>().GetClient(group)).PutAsync(key, new byte[1], WriteCondition.None);

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_node_that_has_lost_the_address_of_its_backups_warns_until_they_are_turned_off()
    {
        async Task<BackupStatus?> StatusAsync(params string[] settings)
        {
            await using var service = await StartAsync(hasTickets: false, ["Placement=false", .. settings]);
            return (await service.Get<RaftGroups>().GetGroup("locks").GetStatusAsync(TimeSpan.FromSeconds(10))).Backup;
        }

        await using (var first = await StartAsync(hasTickets: false, "Placement=false", $"Backup:To={Backups.To}"))
            await ArchiveAsync(first, "a");

        Assert.Contains($"had backups at {Backups.To}", (await StatusAsync())?.Warning, StringComparison.Ordinal);
        Assert.Null(await StatusAsync("Backup:To=off"));
        Assert.Null(await StatusAsync());
    }

    private static async Task<bool> HasAsync(Service service, string group, string key) =>
        (await new KeyValueClient(service.Get<RaftGroups>().GetClient(group)).GetAsync(key)).Value is not null;

    /// <summary>Archives the keys a and b, and puts back a copy of the folder from between the two.</summary>
    /// <returns>The time of that copy.</returns>
    private async Task<DateTimeOffset> GoBackAsync(params string[] settings)
    {
        await using (var first = await StartAsync(hasTickets: false, settings)) await ArchiveAsync(first, "a");
        var copied = DateTimeOffset.UtcNow;
        await UndoAsync(async () =>
        {
            await using var second = await StartAsync(hasTickets: false, settings);
            await ArchiveAsync(second, "b");
        });
        return copied;
    }

    /// <summary>Copies the folder, and puts the copy back after some work.</summary>
    private async Task UndoAsync(Func<Task> work)
    {
        var copy = _root.File("copy");
        foreach (var file in Directory.GetFiles(Folder, "*", SearchOption.AllDirectories))
        {
            var target = new FileInfo(Path.Combine(copy, Path.GetRelativePath(Folder, file)));
            target.Directory!.Create();
            File.Copy(file, target.FullName);
        }

        await work();
        Directory.Delete(Folder, recursive: true);
        Directory.Move(copy, Folder);
    }

    /// <summary>Writes until the backups have a point after the first of these writes.</summary>
    private async Task ArchiveAsync(Service service, string key, RaftBackupOptions? backups = null)
    {
        await PutAsync(service, "locks", key);
        var written = DateTimeOffset.UtcNow;
        await Eventually.GetAsync(
            async () =>
            {
                await PutAsync(service, "locks", key);
                return await RaftArchive.ListAsync(backups ?? Backups);
            },
            all => all.Any(history => history.Spans.Any(span => span.To > written.AddSeconds(1))));
    }

    private async Task RestoreAsync(Func<RaftOfflineNode, Task> restore)
    {
        Directory.Delete(Folder, recursive: true);
        await using var node = await RaftOfflineNode.OpenAsync(
            "raft", "n1", akka => akka.WithSqliteJournal(Path.Combine(Folder, "n1")));
        await restore(node);
    }

    private Task<Service> StartAsync(bool hasTickets, params string[] settings) => Service.StartAsync(
        _root, raft => (hasTickets ? raft.AddStateMachine<KeyValueStore>("tickets") : raft).AddLocks(), settings);

    /// <summary>Never answers the request for a base that has this number.</summary>
    private sealed class StallingStore(IBackupStore store, int opening) : IBackupStore
    {
        private readonly TaskCompletionSource _stalled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _opened;

        public Task Stalled => _stalled.Task;

        public string Address => store.Address;

        public Task<bool> CreateAsync(string name, Stream content, long length, CancellationToken cancellationToken) =>
            store.CreateAsync(name, content, length, cancellationToken);

        public Task<Stream?> OpenAsync(string name, CancellationToken cancellationToken)
        {
            if (!name.Contains("/bases/", StringComparison.Ordinal) || Interlocked.Increment(ref _opened) != opening)
                return store.OpenAsync(name, cancellationToken);
            _stalled.SetResult();
            return new TaskCompletionSource<Stream?>().Task.WaitAsync(cancellationToken);
        }

        public IAsyncEnumerable<BackupObject> ListAsync(string folder, CancellationToken cancellationToken) =>
            store.ListAsync(folder, cancellationToken);

        public Task DeleteAsync(string name, CancellationToken cancellationToken) => store.DeleteAsync(name, cancellationToken);
    }
}
