using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Slots;
using Raft.ReplicatedActors.Storage;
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
        var inspector = InspectorOf(Routers.Of([down, up]));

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
        Assert.Equal((false, "No leader of a-1 answers. No room."), (status.IsSpread, status.BlockedReason));
    }

    [Fact]
    public async Task Lists_leave_out_and_name_a_silent_group_only_for_a_caller_who_has_asked_for_that()
    {
        using var down = new Bank { Obstacle = () => new RaftUnavailableException("No answer.") };
        using var up = new Bank();
        await up["ann"].AskAsync(new Deposit(5));
        var whole = InspectorOf(Routers.Of([down, up]));
        var partial = whole.WithPartialLists();

        var page = await partial.ListAsync("Account");

        Assert.Equal(("ann", "a-0"), (page.Actors.Single().Name, page.SilentGroups.Single()));
        Assert.Equal(["a-0"], (await partial.ListAsync("Removed")).SilentGroups);
        Assert.Equal(["a-0"], (await partial.Messages.ListAsync(new() { Kind = "Removed" })).SilentGroups);
        await Assert.ThrowsAsync<RaftUnavailableException>(() => whole.ListAsync("Account"));
        await Assert.ThrowsAsync<RaftUnavailableException>(() => whole.Messages.ListAsync());
        await Assert.ThrowsAsync<RaftUnavailableException>(() => partial.Messages.ResendAllAsync(new()));
    }

    [Fact]
    public async Task A_partial_list_does_not_wait_for_slots_on_their_way_to_a_silent_group()
    {
        var retry = new SlotRetryOptions(Timeout: TimeSpan.Zero, () => TimeSpan.Zero, (_, _) => Task.CompletedTask);
        var (router, source) = (new Router(new GroupCount(1), _ => null!, retry), new SlotOwnership());
        source.OnDetached(new SlotMove { Slots = new SlotRange(5, 9).ToSpan(), Target = 1 }, ByteString.Empty, time: default);
        Task<(string, GroupSlots?)> Ask(int group, CancellationToken stop) => group == 0
            ? Task.FromResult<(string, GroupSlots?)>(("ann", source.Describe(version: 1)))
            : throw new RaftUnavailableException("No answer.");

        var (answers, silent) = await router.ListAsync([SlotRange.All(1)], Ask, isPartial: true, CancellationToken.None);

        Assert.Equal(("ann", 1), (answers.Single().Answer, silent.Single()));
        Assert.True(router.Routes.Owners.IsEmpty);
    }

    private static ActorInspector InspectorOf(Router router) => new(
        new ReplicatedActorsOptions { Groups = 2 }.Add<Account>().ToCatalog(),
        ["a-0", "a-1"],
        router,
        _ => Task.FromResult<IReadOnlyList<ProcessCalls>>([]),
        (_, _) => []);
}
