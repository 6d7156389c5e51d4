using Akka.Hosting;
using Raft.Actors.Archives;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.ReplicatedActors;
using Xunit;

namespace Raft.Host.Tests.Services;

/// <summary>Automatic backups of a service with several groups, into a folder.</summary>
public sealed class ArchiveTests
{
    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_restore_finishes_the_command_that_was_half_done_before_a_reminder_and_repeats_none_of_its_calls()
    {
        await using var shop = NewShop(out var backups);
        backups.Key = new string('k', 32);
        await shop.StartAsync("n1");
        await ArchivedAsync(shop, backups);
        await shop.Actors.Get<Courier>("courier").TellAsync(new Hire());
        _ = shop.Actors.Get<Courier>("courier").TellAsync(new Carry("from", "to"));
        await Eventually.GetAsync(() => CoinsAsync(shop, "from"), coins => coins == 1);
        var halfDone = await ArchivedAsync(shop, backups);
        Courier.MayGoOn.SetResult();

        await RestoreAsync(shop, backups, halfDone);

        await Eventually.GetAsync(() => CoinsAsync(shop, "to"), coins => coins == 1);
        Assert.Equal(1, await CoinsAsync(shop, "from"));
    }

    [Theory, Trait(Lane.Name, Lane.Soak)]
    [InlineData("")]
    [InlineData("raft.state-store-after-bytes = 1")]
    public async Task A_restore_to_an_earlier_time_lacks_what_came_later_and_survives_a_restart(string hocon)
    {
        await using var shop = NewShop(out var backups);
        shop.More += akka => akka.AddHocon(hocon, HoconAddMode.Prepend);
        await shop.StartAsync("n1", "n2");
        await ArchivedAsync(shop, backups);
        await shop.CreateAsync("tenant");
        await AddCoinAsync(shop, "till");
        var before = await ArchivedAsync(shop, backups);
        await AddCoinAsync(shop, "till");
        await shop["n1"].DropAsync("tenant");
        await ArchivedAsync(shop, backups);

        await RestoreAsync(shop, backups, before, "n2");
        await shop.HasVotersAsync(groups: 4, "n1,n2");
        await shop.StopAsync();
        await shop.StartAsync("n1", "n2");

        Assert.Equal(("tenant", 1), (await shop.NameInAsync("tenant"), await CoinsAsync(shop, "till")));
        Assert.All(await shop.StatusesAsync(), status => Assert.True(status.CommitIndex.Value > int.MaxValue));
    }

    [Theory, Trait(Lane.Name, Lane.Soak)]
    [InlineData("", false)]
    [InlineData("raft.state-store-after-bytes = 1", true)]
    public async Task A_service_that_is_restored_again_and_again_keeps_its_writes_without_a_new_base(string hocon, bool isSigned)
    {
        await using var shop = NewShop(out var backups);
        void Sign(AkkaConfigurationBuilder akka) =>
            akka.WithRaftTls(shop.PathOf("certs"), tls => (tls.CreateCertificates, tls.SignLog) = (true, isSigned));
        shop.More += akka => Sign(akka.AddHocon(hocon, HoconAddMode.Prepend));
        await shop.StartAsync("n1");
        for (var history = 2; history <= 4; history++)
        {
            await AddCoinAsync(shop, "till");
            await ArchivedAsync(shop, backups);
            await shop.StopAsync();
            shop.Lose("n1");
            var folder = Directory.CreateDirectory(Path.Combine(backups.To!, $"{history:d6}"));
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "bases"), "No base can be written into a file.");
            await using (var node = await RaftOfflineNode.OpenAsync(
                "shop", "n1", akka => Sign(akka.WithSqliteJournal(shop.PathOf("n1")))))
                await node.RestoreArchiveAsync(backups, ["n1"]);
            await shop.StartAsync("n1");
        }

        await shop.StopAsync();
        await shop.StartAsync("n1");
        Assert.Equal(3, await CoinsAsync(shop, "till"));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_sole_node_that_has_lost_its_disk_does_not_start_beside_its_backups()
    {
        await using var shop = NewShop(out var backups);
        await shop.StartAsync("n1");
        await ArchivedAsync(shop, backups);
        await shop.StopAsync();
        shop.Lose("n1");

        var refused = await Assert.ThrowsAnyAsync<RaftConfigurationException>(() => shop.StartAsync("n1"));

        Assert.All(
            ["has backups", "RestoreIfEmpty", "raft restore", "another address"],
            text => Assert.Contains(text, refused.Message, StringComparison.Ordinal));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task Members_that_have_lost_all_disks_wait_beside_their_backups_and_join_one_that_is_restored()
    {
        await using var shop = NewShop(out var backups);
        await shop.StartAsync("n1", "n2");
        await AddCoinAsync(shop, "till");
        var point = await ArchivedAsync(shop, backups);
        await shop.StopAsync();
        shop.Lose("n1", "n2");

        await shop.StartAsync("n1", "n2");

        Assert.Contains("has backups", await WhyUnavailableAsync(shop), StringComparison.Ordinal);
        await RestoreAsync(shop, backups, point, "n2");
        await shop.HasVotersAsync(groups: 3, "n1,n2");
        Assert.Equal(1, await CoinsAsync(shop, "till"));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task New_members_begin_a_service_only_once_they_can_tell_that_its_address_has_no_backups()
    {
        await using var shop = NewShop(out var backups);
        await File.WriteAllTextAsync(backups.To!, "A file can't be listed.");
        await shop.StartAsync("n1", "n2");
        Assert.Contains("is a file", await WhyUnavailableAsync(shop), StringComparison.Ordinal);

        File.Delete(backups.To!);

        Assert.Equal(1, await AddCoinAsync(shop, "till"));
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_service_that_has_moved_to_the_address_of_another_is_not_taken_for_the_newest_backup()
    {
        await using var shop = NewShop(out var backups);
        shop.More += akka => akka.AddHocon("raft.cluster-id = shop", HoconAddMode.Prepend);
        var address = backups.To;
        for (var start = 0; start < 2; start++)
        {
            backups.To = shop.PathOf($"first-{start}");
            await shop.StartAsync("n1");
            await AddCoinAsync(shop, "till");
            await shop.StopAsync();
            backups.To = address;
            await shop.StartAsync("n1");
            await ArchivedAsync(shop, backups);
            await shop.StopAsync();
            shop.Lose("n1");
        }

        var refused = await Assert.ThrowsAsync<InvalidDataException>(() => RaftArchive.FindAsync(backups, null, null, default));
        Assert.Contains("Several services", refused.Message, StringComparison.Ordinal);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task An_empty_node_restores_at_its_start_but_not_beside_the_running_service()
    {
        await using var shop = NewShop(out var backups);
        await shop.StartAsync("n1");
        await AddCoinAsync(shop, "till");
        await ArchivedAsync(shop, backups);
        backups.RestoreIfEmpty = true;

        await using (var second = new Shop { More = shop.More })
        {
            var refused = await Assert.ThrowsAnyAsync<RaftConfigurationException>(() => second.StartAsync("n1"));
            Assert.Contains("still runs", refused.Message, StringComparison.Ordinal);
        }

        await shop.StopAsync();
        shop.Lose("n1");
        await shop.StartAsync("n1");
        Assert.Equal(1, await CoinsAsync(shop, "till"));
    }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restored_copy_does_not_start_beside_the_running_service(bool isFromFile)
    {
        await using var shop = NewShop(out var backups);
        await shop.StartAsync("n1");
        await ArchivedAsync(shop, backups);
        using var file = new MemoryStream();
        await (await shop["n1"].OpenBackupAsync()).CopyToAsync(file);
        file.Position = 0;
        await using var copy = new Shop { More = shop.More, MoreActors = shop.MoreActors };
        await using (var node = await OpenAsync(copy))
            await (isFromFile ? (Task)node.RestoreAsync(file, ["n1"]) : node.RestoreArchiveAsync(backups, ["n1"]));

        var refused = await Assert.ThrowsAnyAsync<RaftConfigurationException>(() => copy.StartAsync("n1"));

        Assert.All(["still runs", "--drill"], text => Assert.Contains(text, refused.Message, StringComparison.Ordinal));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_drill_starts_beside_the_running_service()
    {
        await using var shop = NewShop(out var backups);
        await shop.StartAsync("n1");
        await AddCoinAsync(shop, "till");
        await ArchivedAsync(shop, backups);
        await using var drill = new Shop { More = shop.More, MoreActors = shop.MoreActors };
        await CommandLine.ExpectAsync(
            ExitCode.Done, ["restore", backups.To!, "--drill", "--data", drill.PathOf("n1"), "--members", "n1"]);

        await drill.StartAsync("n1");

        Assert.Equal(1, await CoinsAsync(drill, "till"));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_restored_service_starts_although_the_storage_fails()
    {
        await using var shop = NewShop(out var backups);
        await shop.StartAsync("n1");
        await AddCoinAsync(shop, "till");
        await ArchivedAsync(shop, backups);
        await shop.StopAsync();
        shop.Lose("n1");
        await using (var node = await OpenAsync(shop)) await node.RestoreArchiveAsync(backups, ["n1"]);
        await File.WriteAllTextAsync(backups.To = shop.PathOf("broken"), "A file can't be listed.");

        await shop.StartAsync("n1");

        Assert.Equal(1, await CoinsAsync(shop, "till"));
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_restart_keeps_the_history_and_a_restore_gets_past_damaged_bases()
    {
        await using var shop = NewShop(out var backups);
        backups.Every = TimeSpan.FromSeconds(1);
        await shop.StartAsync("n1", "n2");
        await ArchivedAsync(shop, backups);
        var first = (await RaftArchive.FindAsync(backups, null, null, default)).Header.Current.Generation;
        await shop.StopAsync();
        await shop.StartAsync("n1", "n2");
        await AddCoinAsync(shop, "till");
        var plan = await Eventually.GetAsync(
            async () => await RaftArchive.FindAsync(backups, await ArchivedAsync(shop, backups), null, default),
            found => found.Header.Current.Generation > first);
        Assert.Single(await RaftArchive.ListAsync(backups));
        foreach (var file in plan.Header.Current.Bases.Skip(1).Select(one => Path.Combine(backups.To!, one.Name)))
        {
            var bytes = await File.ReadAllBytesAsync(file);
            bytes[^1] ^= 1;
            await File.WriteAllBytesAsync(file, bytes);
        }

        await RestoreAsync(shop, backups, plan.Date, "n2");

        Assert.Equal(1, await CoinsAsync(shop, "till"));
    }

    private static Shop NewShop(out RaftBackupOptions backups)
    {
        var shop = new Shop { MoreActors = actors => actors.Add<Courier>().HandlerTimeout = TimeSpan.FromMinutes(2) };
        var given = backups = new RaftBackupOptions { To = shop.PathOf("backups") };
        shop.More = akka => akka.WithRaftBackup(
            own => (own.To, own.Key, own.Every, own.RestoreIfEmpty) = (given.To, given.Key, given.Every, given.RestoreIfEmpty));
        return shop;
    }

    private static async Task<string> WhyUnavailableAsync(Shop shop) =>
        (await Assert.ThrowsAsync<NodeDownException>(shop.StatusesAsync)).Message;

    private static Task<int> AddCoinAsync(Shop shop, string till) => shop.Actors.Get<Till>(till).AskAsync(new Pass(0));

    private static Task<int> CoinsAsync(Shop shop, string till) => shop.Actors.Get<Till>(till).AskAsync(new CountCoins());

    /// <summary>Returns the time of a point that has all earlier writes.</summary>
    private static async Task<DateTimeOffset> ArchivedAsync(Shop shop, RaftBackupOptions backups)
    {
        await AddCoinAsync(shop, "other");
        var ids = shop["n1"].All.Select(group => group.Id.Value);
        var needed = ids.Zip(await shop.StatusesAsync(), (id, status) => (Id: id, Index: status.CommitIndex.Value)).ToArray();
        await Eventually.TrueAsync(async () => (await shop.StatusesAsync()).Any(status => status.Backup?.Oldest is not null));
        var history = (await RaftArchive.ListAsync(backups))[^1].Number;
        var plan = await Eventually.GetAsync(
            async () =>
            {
                await AddCoinAsync(shop, "other");
                return await RaftArchive.FindAsync(backups, at: null, history, default);
            },
            found => needed.All(one => found.Point.Ends.Any(end => end.Group == one.Id && end.Last.Index >= one.Index)));
        return plan.Date;
    }

    private static async Task RestoreAsync(Shop shop, RaftBackupOptions backups, DateTimeOffset at, params string[] others)
    {
        await shop.StopAsync();
        shop.Lose(["n1", .. others]);
        await using (var node = await OpenAsync(shop))
            Assert.Equal(at, await node.RestoreArchiveAsync(backups, ["n1", .. others], at));
        await shop.StartAsync(["n1", .. others]);
    }

    private static Task<RaftOfflineNode> OpenAsync(Shop shop) =>
        RaftOfflineNode.OpenAsync("shop", "n1", akka => akka.WithSqliteJournal(shop.PathOf("n1")));

    public sealed record Hire : ICommand;

    public sealed record Dismiss : ICommand;

    public sealed record Carry(string From, string To) : ICommand;

    public sealed class Courier : ReplicatedActor<TillState>
    {
        public static TaskCompletionSource MayGoOn { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        private static volatile bool _hasBegun;

        public void Handle(Hire hire, ActorContext context)
        {
            State = new TillState(1);
            context.RemindAt("dismissal", context.UtcNow.AddMilliseconds(200), new Dismiss());
        }

        public void Handle(Dismiss dismiss, ActorContext context)
        {
            if (_hasBegun) State = new TillState(0);
            else Handle(new Hire(), context);
        }

        public async Task Handle(Carry carry, ActorContext context)
        {
            if (State.Coins == 0) return;
            _hasBegun = true;
            await context.Get<Till>(carry.From).AskAsync(new Pass(0));
            await MayGoOn.Task;
            State = new TillState(await context.Get<Till>(carry.To).AskAsync(new Pass(0)));
        }
    }
}
