using Raft.Actors.Clients;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Slots;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests;

/// <summary>What operators see while a group is down.</summary>
public sealed class PartialStatusTests
{
    [Fact]
    public async Task The_overview_counts_the_groups_that_answer_and_names_the_others()
    {
        using var down = new Bank { Obstacle = () => new RaftUnavailableException("No answer.") };
        using var up = new Bank();
        await up["ann"].AskAsync(new Deposit(5));
        var inspector = InspectorOf(Router.Of([down, up]));

        var overview = await inspector.GetOverviewAsync();

        Assert.Equal(["a-0"], overview.SilentGroups);
        Assert.Equal((1, "a-1"), (overview.Kinds.Single().Actors, overview.Busiest.Single().Group));
        await Assert.ThrowsAsync<RaftUnavailableException>(() => down.Inspector.GetOverviewAsync());
    }

    [Fact]
    public void The_slots_of_a_silent_group_are_the_published_ones_and_the_obstacle_names_it()
    {
        var status = SlotsStatus.Of(2, [new GroupSlots(), null], new SlotsNote { Obstacle = "No room." }, group => $"a-{group}");

        Assert.Equal(["a-1"], status.SilentGroups);
        Assert.Equal(status.Groups[0].Slots, status.Groups[1].Slots);
        Assert.Equal((false, "No leader of a-1 answers. No room."), (status.IsSpread, status.Obstacle));
    }

    private static ActorInspector InspectorOf(Router router) => new(
        new ReplicatedActorsOptions { Groups = 2 }.Add<Account>().ToCatalog(),
        ["a-0", "a-1"],
        router,
        _ => Task.FromResult<IReadOnlyList<ProcessCalls>>([]));
}
