using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Sqlite;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Slots;
using Xunit;

namespace Raft.Host.Tests.Services.Placement;

public sealed class SplitTests
{
    private const int SlotsOfGroup = 65_536;

    private static readonly string[] Names = [.. Enumerable.Range(0, 24).Select(till => $"t{till:00}")];

    [Fact]
    [Trait(Lane.Name, Lane.CI)]
    public async Task Actors_that_a_split_has_moved_are_called_listed_inspected_and_watched_as_before()
    {
        await using var fleet = new Fleet { Tills = tills => tills.MaxGroups = 2 };
        await fleet.StartAsync(1, 2, 3);
        var (before, after) = (fleet.ActorsOf(1), fleet.ActorsOf(2));
        await EachAsync(before, till => till.AskAsync(new Pass(0), new IdempotencyKey(till.Name)));
        var starts = await EachAsync(before, till => till.WatchAsync<Label>().GetStartAsync());
        await Task.WhenAll(Names.Select(name => before.Get<Till>(name).TellAsync(new Label("old"))));
        var labels = Names.Zip(starts, (name, start) => ReadAsync(before.Get<Till>(name).WatchAsync<Label>(start), 2)).ToArray();
        Assert.Equal(2, (await SlotsOf(fleet, 3).GetStatusAsync()).Groups.Count);

        await SlotsOf(fleet, 3).SplitAsync(4).WaitAsync(TimeSpan.FromMinutes(2));

        var status = await SlotsOf(fleet, 3).GetStatusAsync();
        Assert.Equal(Enumerable.Range(0, 4).Select(group => new GroupShare($"tills-{group}", SlotsOfGroup / 2)), status.Groups);
        Assert.True(status is { IsSpread: true, Moves: [], Obstacle: null });
        var repeated = await EachAsync(after, till => till.AskAsync(new Pass(0), new IdempotencyKey(till.Name)));
        Assert.All(repeated, coins => Assert.Equal(1, coins));
        Assert.All(await EachAsync(after, till => till.AskAsync(new Pass(0))), coins => Assert.Equal(2, coins));
        await Eventually.TrueAsync(async () =>
            (await EachAsync(before, till => till.AskAsync(new CountCoins(), ReadConsistency.Stale))).All(coins => coins == 2));
        await Task.WhenAll(Names.Select(name => after.Get<Till>(name).TellAsync(new Label("new"))));
        Assert.All(
            await Task.WhenAll(labels).WaitAsync(TimeSpan.FromMinutes(2)),
            events => Assert.Equal(["old", "new"], events.Select(label => label.Event.Text)));
        Assert.Equal(Names, await ReadAsync(after.ListAsync<Till>()));
        await IsInspectedAsync(fleet.ServicesOf(1).GetRequiredService<ActorInspector>(), groups: 4);
        await Assert.ThrowsAsync<GroupRefusedException>(() => fleet[1].DropAsync("tills-3"));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_node_of_a_split_service_does_not_start_without_placement_whatever_it_lists_as_unused()
    {
        await using var fleet =
            new Fleet { Groups = 1, Tills = tills => (tills.MaxGroups, tills.SplitAfter) = (2, TimeSpan.Zero) };
        await fleet.StartAsync(1, 2, 3, 4);
        await Eventually.TrueAsync(async () =>
            await fleet.ServicesOf(1).GetRequiredService<ActorSlots>().GetStatusAsync() is { Groups.Count: 2, IsSpread: true });
        await fleet.StopAsync(1, 2, 3, 4);
        fleet.Options = (_, raft) => (raft.Placement, raft.UnusedGroups) = (false, "tills-1,system");

        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => fleet.StartAsync(1));

        Assert.Contains("are split into further groups", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_service_that_grows_under_load_splits_by_itself_and_neither_loses_nor_doubles_a_command()
    {
        await using var fleet = new Fleet { Tills = actors => actors.SplitAfter = TimeSpan.Zero };
        await fleet.StartAsync(1, 2, 3);
        using var stop = new CancellationTokenSource();
        var paid = Names.Select((name, i) => PayUntilAsync(fleet.ActorsOf(1 + (i % 3)).Get<Till>(name), stop.Token)).ToArray();
        var passed = PassUntilAsync(fleet.ActorsOf(2), stop.Token);

        await fleet.StartAsync(4, 5, 6);
        await IsSpreadAsync(fleet, 6, groups: 6);
        await stop.CancelAsync();

        Assert.Equal(await Task.WhenAll(paid), await EachAsync(fleet.ActorsOf(5), till => till.AskAsync(new CountCoins())));
        var coins = await passed;
        await Eventually.GetAsync(() => fleet.ActorsOf(4).Get<Till>("0").AskAsync(new CountCoins()), kept => kept == coins);
        await fleet.SettlesAsync(status => status.Processes.Count(process => process.Replicas > 0) == 6);
        Assert.Equal(coins, await fleet.ActorsOf(6).Get<Till>("0").AskAsync(new CountCoins()));
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task After_a_split_and_a_redeployment_all_groups_get_the_version_and_a_client_outside_finds_the_actors()
    {
        await using var fleet = new Fleet { Tills = actors => actors.SplitAfter = TimeSpan.Zero };
        await fleet.StartAsync(1, 2, 3);
        await EachAsync(fleet.ActorsOf(1), till => till.AskAsync(new Pass(0)));
        await IsSpreadAsync(fleet, 1, groups: 3);
        await fleet.StopAsync();
        fleet.Tills = tills => tills.Version = 2;
        await fleet.StartAsync(1, 2, 3);

        await fleet.ActorsOf(2).RaiseVersionAsync();

        var inspector = fleet.ServicesOf(3).GetRequiredService<ActorInspector>();
        var found = await Task.WhenAll(Names.Select(name => inspector.FindAsync("Till", name)));
        Assert.Contains(found, till => till.Group == "tills-2");
        Assert.All(found, till => Assert.Equal(2, till.Version));
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddReplicatedActors().AddAkka("fleet", akka => akka.AddHocon(Shop.Quiet, HoconAddMode.Prepend)
            .WithReplicatedActorsClient("tills", client => client.Contacts = [fleet.MemberOf(3)]));
        using var outside = builder.Build();
        await outside.StartAsync();
        var actors = outside.Services.GetRequiredService<IActorClient>();
        Assert.All(await EachAsync(actors, till => till.AskAsync(new Pass(0))), coins => Assert.Equal(2, coins));
        Assert.Equal(Names, await ReadAsync(actors.ListAsync<Till>()));
        await outside.StopAsync();
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_backup_from_the_middle_of_a_split_has_every_actor_once_and_the_restored_service_finishes_the_split()
    {
        await using var fleet = new Fleet { Tills = tills => tills.MaxGroups = 2 };
        await fleet.StartAsync(1, 2, 3);
        await EachAsync(fleet.ActorsOf(1), till => till.AskAsync(new Pass(0)));
        var split = SlotsOf(fleet, 1).SplitAsync(8);
        await Eventually.TrueAsync(async () => (await SlotsOf(fleet, 2).GetStatusAsync()).Groups[0].Slots < SlotsOfGroup);
        using var bytes = new MemoryStream();
        await (await fleet[2].OpenBackupAsync()).CopyToAsync(bytes, default);
        await split.WaitAsync(TimeSpan.FromMinutes(2));
        await EachAsync(fleet.ActorsOf(1), till => till.AskAsync(new Pass(0)));

        await fleet.StopAsync();
        for (var number = 1; number <= 3; number++) Directory.Delete(fleet.FolderOf(number), recursive: true);
        await using (var node = await RaftOfflineNode.OpenAsync("fleet", "n1", akka => akka.WithSqliteJournal(fleet.FolderOf(1))))
        {
            bytes.Position = 0;
            await node.RestoreAsync(bytes, ["n1", "n2", "n3"]);
        }

        await fleet.StartAsync(1, 2, 3);
        Assert.All(await EachAsync(fleet.ActorsOf(3), till => till.AskAsync(new Pass(0))), coins => Assert.Equal(2, coins));
        await SlotsOf(fleet, 2).SplitAsync(8).WaitAsync(TimeSpan.FromMinutes(2));
        await IsSpreadAsync(fleet, 2, groups: 8);
        Assert.Equal(Names, await ReadAsync(fleet.ActorsOf(1).ListAsync<Till>()));
        Assert.All(await EachAsync(fleet.ActorsOf(2), till => till.AskAsync(new CountCoins())), coins => Assert.Equal(2, coins));
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_split_waits_while_a_group_from_before_placement_has_the_next_name_and_says_so()
    {
        await using var fleet = new Fleet { CreatesGroups = true, Options = (_, raft) => raft.Placement = false };
        await fleet.StartAsync(1, 2, 3);
        await fleet[1].EnsureAsync("tills-2", "store");
        Assert.Throws<InvalidOperationException>(() => SlotsOf(fleet, 1));
        await fleet.StopAsync();

        fleet.Options = (_, _) => { };
        await fleet.StartAsync(1, 2, 3);

        var status = await Eventually.GetAsync(
            () => SlotsOf(fleet, 1).GetStatusAsync(), seen => seen.Obstacle?.Contains("tills-2") == true);
        Assert.Equal(2, status.Groups.Count);
        await Assert.ThrowsAsync<GroupRefusedException>(() => SlotsOf(fleet, 1).SplitAsync(3));
        await fleet[1].DropAsync("tills-2");
        await IsSpreadAsync(fleet, 1, groups: 3);
    }

    private static ActorSlots SlotsOf(Fleet fleet, int process) => fleet.ServicesOf(process).GetRequiredService<ActorSlots>();

    private static Task<T[]> EachAsync<T>(IActorClient actors, Func<ActorHandle<Till>, Task<T>> call) =>
        Task.WhenAll(Names.Select(name => call(actors.Get<Till>(name))));

    private static async Task<List<T>> ReadAsync<T>(IAsyncEnumerable<T> items, int max = int.MaxValue)
    {
        var read = new List<T>();
        await foreach (var item in items)
        {
            read.Add(item);
            if (read.Count == max) break;
        }

        return read;
    }

    private static Task<SlotsStatus> IsSpreadAsync(Fleet fleet, int process, int groups) => Eventually.GetAsync(
        () => SlotsOf(fleet, process).GetStatusAsync(), status => status.IsSpread && status.Groups.Count == groups);

    /// <summary>The inspector reads from any replica, which may be behind.</summary>
    private static async Task IsInspectedAsync(ActorInspector inspector, int groups)
    {
        var found = await Task.WhenAll(Names.Select(name => inspector.FindAsync("Till", name)));
        Assert.Equal(groups, found.DistinctBy(till => till.Group).Count());
        await Eventually.GetAsync(
            () => inspector.ListAsync("Till"),
            page => page.Actors.Select(till => (till.Name, till.Group)).SequenceEqual(found.Select(t => (t.Name, t.Group))));
        await Eventually.GetAsync(() => inspector.GetOverviewAsync(), overview => overview.Kinds[0].Actors == Names.Length);
    }

    /// <returns>The number of coins, each of which the till has counted when it got it.</returns>
    private static async Task<int> PayUntilAsync(ActorHandle<Till> till, CancellationToken stop)
    {
        var coins = 0;
        for (; !stop.IsCancellationRequested; await Task.Delay(100, CancellationToken.None))
            Assert.Equal(++coins, await till.AskAsync(new Pass(0), cancellationToken: CancellationToken.None));
        return coins;
    }

    /// <returns>The number of coins that are on their way from till to till, to the till 0.</returns>
    private static async Task<int> PassUntilAsync(IActorClient actors, CancellationToken stop)
    {
        var coins = 0;
        for (; !stop.IsCancellationRequested; coins++, await Task.Delay(100, CancellationToken.None))
            await actors.Get<Till>("8").AskAsync(new Pass(8), cancellationToken: CancellationToken.None);
        return coins;
    }
}
