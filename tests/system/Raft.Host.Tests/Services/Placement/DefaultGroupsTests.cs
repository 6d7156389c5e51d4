using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Slots;
using Xunit;

namespace Raft.Host.Tests.Services.Placement;

/// <summary>A service of three processes whose program does not set <c>Groups</c>.</summary>
public sealed class DefaultGroupsTests
{
    private static readonly string[] Names = [.. Enumerable.Range(0, 16).Select(till => $"t{till:00}")];

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_new_service_has_one_group_until_it_grows_too_large()
    {
        await using var fleet = new Fleet { Groups = null, Tills = tills => (tills.SplitAtBytes, tills.MaxGroups) = (10_000, 2) };
        await fleet.StartAsync(1, 2, 3);
        var slots = fleet.ServicesOf(2).GetRequiredService<ActorSlots>();
        await PayAsync(fleet.ActorsOf(1), Names);
        await fleet.SettlesAsync(status => status.Processes.Count == 3);
        await IsHealthyAsync(fleet, 3);
        Assert.Single((await slots.GetStatusAsync()).Groups);

        await PayAsync(fleet.ActorsOf(1), Enumerable.Range(0, 200).Select(till => $"further {till}"));

        await Eventually.TrueAsync(async () => await slots.GetStatusAsync() is { Groups.Count: 2, IsSpread: true });
        Assert.All(await PayAsync(fleet.ActorsOf(3), Names), coins => Assert.Equal(2, coins));
    }

    [Theory]
    [Trait(Lane.Name, Lane.Soak)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_service_that_began_with_four_groups_keeps_them_also_in_a_process_that_has_lost_its_disk(bool isPlaced)
    {
        await using var fleet = new Fleet { Groups = 4, Options = (_, raft) => raft.Placement = isPlaced };
        await fleet.StartAsync(1, 2, 3);
        await PayAsync(fleet.ActorsOf(1), Names);
        for (var number = 1; number <= 3; number++) await IsHealthyAsync(fleet, number);
        await fleet.StopAsync();
        Directory.Delete(fleet.FolderOf(3), recursive: true);

        fleet.Groups = null;
        await fleet.StartAsync(1, 2, 3);

        Assert.Contains("tills-3", fleet[1].Names);
        Assert.All(await PayAsync(fleet.ActorsOf(3), Names), coins => Assert.Equal(2, coins));
        await Eventually.TrueAsync(async () =>
            fleet[3].All.Count(group => group.Group is not null) == (isPlaced ? 5 : 4) && await HealthOfAsync(fleet, 3));
        var backup = await fleet[3].OpenBackupAsync();
        Assert.Equal(isPlaced ? 5 : 4, backup.Groups.Count);
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_new_process_joins_all_four_groups_of_an_earlier_service()
    {
        await using var fleet = new Fleet { Groups = 4, Options = (_, raft) => raft.Placement = false };
        await fleet.StartAsync(1, 2, 3);
        await PayAsync(fleet.ActorsOf(1), Names);

        fleet.Groups = null;
        await fleet.StartAsync(4);
        var changed = await fleet[1].ChangeMembersAsync(new MembersChange(MembersChangeKind.Add, new NodeId("n4")));

        Assert.Equal(["tills-0", "tills-1", "tills-2", "tills-3"], changed);
        Assert.All(await PayAsync(fleet.ActorsOf(4), Names), coins => Assert.Equal(2, coins));
    }

    [Theory]
    [Trait(Lane.Name, Lane.Soak)]
    [InlineData(null, 1)]
    [InlineData(4, 4)]
    public async Task Without_placement_an_empty_service_gets_the_groups_that_others_have(int? ofOthers, int groups)
    {
        await using var fleet = new Fleet { Groups = null, HasTls = true, Options = (_, raft) => raft.Placement = false };
        await fleet.StartAsync(1);
        fleet.Groups = ofOthers;
        await fleet.StartAsync(2, 3);

        Assert.All(await PayAsync(fleet.ActorsOf(1), Names), coins => Assert.Equal(1, coins));
        Assert.Equal(groups, fleet[1].Names.Count);
    }

    private static Task<int[]> PayAsync(IActorClient actors, IEnumerable<string> tills) =>
        Task.WhenAll(tills.Select(till => actors.Get<Till>(till).AskAsync(new Pass(0))));

    private static Task IsHealthyAsync(Fleet fleet, int number) => Eventually.TrueAsync(() => HealthOfAsync(fleet, number));

    private static async Task<bool> HealthOfAsync(Fleet fleet, int number) =>
        (await fleet.ServicesOf(number).GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status
            == HealthStatus.Healthy;
}
