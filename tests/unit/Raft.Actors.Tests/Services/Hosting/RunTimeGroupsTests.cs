using Akka.Actor;
using Raft.Actors.Catalog;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Watching;
using Xunit;

namespace Raft.Actors.Tests.Hosting;

/// <summary>A service creates and drops groups while it runs.</summary>
public sealed class RunTimeGroupsTests : IAsyncLifetime
{
    private readonly GroupsService _service = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _service.StopAsync();

    [Fact]
    public async Task A_group_that_one_process_creates_serves_on_all_and_creating_it_again_changes_nothing()
    {
        await _service.StartAsync();
        await CreateAsync(1, "orders");
        await WriteAsync(1, "orders", "apple");

        await CreateAsync(2, "orders");

        Assert.Equal("apple", await ReadAsync(2, "orders"));
        var wrong = await Assert.ThrowsAsync<GroupRefusedException>(() => _service[2].CreateAsync("orders", "others"));
        Assert.Equal("There is a group orders already, of the kind texts.", wrong.Message);
        var listed = await Eventually.GetAsync(
            async () => (await _service[2].ListAsync()).Single(group => group.Name == "orders"),
            group => group.Leader is not null);
        Assert.Equal(("texts", "n1 n2 n3"), (listed.Kind, string.Join(' ', listed.Members)));
        Assert.Empty(listed.Problems);
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task After_a_restart_all_groups_run_that_exist_and_no_dropped_one()
    {
        await _service.StartAsync();
        await CreateAsync(1, "kept");
        await CreateAsync(1, "dropped");
        await WriteAsync(1, "kept", "apple");
        Assert.True(await _service[1].DropAsync("dropped").WaitAsync(TestHost.Patience));

        await _service.StopAsync();
        await _service.StartAsync();

        await CreateAsync(3, "kept");
        Assert.Equal("apple", await ReadAsync(3, "kept"));
        var gone = Assert.Throws<InvalidOperationException>(() => _service[3].GetClient("dropped"));
        Assert.StartsWith("There is no Raft group dropped", gone.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_group_that_gets_the_name_of_a_dropped_one_is_empty()
    {
        await _service.StartAsync();
        var first = await CreateAsync(1, "orders");
        await WriteAsync(1, "orders", "apple");
        var position = PositionOf(1);

        Assert.True(await _service[1].DropAsync("orders").WaitAsync(TestHost.Patience));
        Assert.False(await _service[1].DropAsync("orders").WaitAsync(TestHost.Patience));
        var second = await CreateAsync(1, "orders");

        Assert.Equal("", await ReadAsync(1, "orders"));
        Assert.NotEqual(first.Settings.Group, second.Settings.Group);
        await _service.AwaitDeletionAsync(1, first.Settings.Group.Value, position);
        Assert.All([1, 2, 3], number => Assert.Equal(0, _service.EventsOf(first.Settings.Group.Value, number)));
        Assert.All([1, 2, 3], number => Assert.NotEqual(0, _service.EventsOf(second.Settings.Group.Value, number)));
    }

    [Fact]
    public async Task A_process_that_was_down_when_a_group_was_dropped_deletes_its_data_when_it_runs_again()
    {
        await _service.StartAsync();
        var id = (await CreateAsync(1, "orders")).Settings.Group.Value;
        await WriteAsync(1, "orders", "apple");
        await CreateAsync(3, "orders");
        await _service.StopAsync(3);
        var position = PositionOf(1);
        Assert.True(await _service[1].DropAsync("orders").WaitAsync(TestHost.Patience));
        Assert.NotEqual(0, _service.EventsOf(id, 3));

        await _service.StartAsync(3);
        await _service.AwaitDeletionAsync(1, id, position);

        Assert.All([1, 2, 3], number => Assert.Equal(0, _service.EventsOf(id, number)));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_process_without_the_kind_of_a_group_runs_and_the_groups_status_says_why_it_has_no_node()
    {
        _service.Hasty = 1;
        await _service.StartAsync(1, 2);
        await _service.StartAsync(groups => groups.AddKind<TextMachine>("others"), 3);
        await CreateAsync(3, "more", "others");

        var missing = await Assert.ThrowsAsync<NoAnswerException>(() => _service[1].CreateAsync("orders", "texts"));
        Assert.StartsWith("The group orders was created but has no leader yet", missing.Message, StringComparison.Ordinal);
        Assert.Contains("No node leads: n1 ", missing.Message, StringComparison.Ordinal);

        // The message names only what n3 answered within an election timeout, and n3 may have yet to hear of the group.
        const string Why = "n3 is unavailable: this program knows no kind of group named texts, only others.";
        foreach (var number in new[] { 1, 3 })
        {
            await Eventually.TrueAsync(async () =>
                (await _service[number].ListAsync()).Any(group => group.Name == "orders" && group.Problems.Contains(Why)));
        }
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_process_that_comes_back_gets_its_part_of_the_leaderships()
    {
        _service.BalanceInterval = TimeSpan.FromMilliseconds(200);
        await _service.StartAsync();
        var leaders = new LeaderWatch();
        _service.ActorSystemOf(1).EventStream.Subscribe(leaders, typeof(RoleChanged));
        for (var i = 0; i < 6; i++) await CreateAsync(1, $"g{i}");
        await _service.StopAsync(3);
        await leaders.WhenAsync(led => LedBy(led, "n1") + LedBy(led, "n2") == 6);

        await _service.StartAsync(3);

        await leaders.WhenAsync(led => (LedBy(led, "n1"), LedBy(led, "n2"), LedBy(led, "n3")) == (2, 2, 2));
    }

    /// <summary>Earlier versions created such a group while the address of a voter was unknown.</summary>
    [Fact]
    public async Task A_group_whose_members_are_unreadable_says_so_can_be_dropped_and_holds_up_no_other()
    {
        _service.Members = 1;
        await _service.StartAsync(1);
        var create = new CreateGroup("orders", "texts", ["n1=127.0.0.1:1", "n2="], Limit: 10);
        await CatalogCodec.Typed(_service[1].GetClient(RaftGroups.SystemGroup))
            .ProposeAsync(new CatalogCommand { Create = create }).WaitAsync(TestHost.Patience);

        await CreateAsync(1, "stock");

        var unusable = Assert.Throws<InvalidOperationException>(() => _service[1].GetClient("orders"));
        Assert.Contains("drop it and create it again", unusable.Message, StringComparison.Ordinal);
        Assert.True(await _service[1].DropAsync("orders").WaitAsync(TestHost.Patience));
        await CreateAsync(1, "orders");
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task The_only_first_member_of_a_group_that_has_grown_does_not_form_it_again_when_it_loses_its_disk()
    {
        (_service.Members, _service.Join) = (1, true);
        await _service.StartAsync(1);
        var orders = await CreateAsync(1, "orders");
        await WriteAsync(1, "orders", "apple");
        _service.Members = 3;
        await _service.StartAsync(2, 3);
        await AwaitThreeVotersAsync(_service.SystemOf(1));
        await AwaitThreeVotersAsync(orders);

        await _service.StopAsync(1);
        _service.ReplaceDisk(1);
        await _service.StartAsync(1);
        await AwaitThreeVotersAsync(_service.SystemOf(1));
        await CreateAsync(1, "orders");

        Assert.Equal("apple", await ReadAsync(1, "orders"));
    }

    /// <summary>Waits until this node, too, knows that the group has three voters.</summary>
    private static async Task AwaitThreeVotersAsync(RaftGroup group)
    {
        using var late = new CancellationTokenSource(TestHost.Patience);
        using var timer = new PeriodicTimer(group.Settings.HeartbeatInterval);
        while (await timer.WaitForNextTickAsync(late.Token))
        {
            var answer = await group.Node.Ask<object>(GetStatus.Instance, late.Token);
            if (answer is NodeStatus { Members.Count: 3, IsChangingMembers: false, AwaitsReadmission: false }) return;
        }
    }

    private static int LedBy(IReadOnlyDictionary<GroupId, NodeId?> leaders, string node) =>
        leaders.Count(led => led.Key.Value != RaftGroups.SystemGroup && led.Value?.Value == node);

    private Task<RaftGroup> CreateAsync(int number, string name, string kind = "texts") =>
        _service[number].CreateAsync(name, kind).WaitAsync(TestHost.Patience);

    private async Task WriteAsync(int number, string group, string text) =>
        await _service[number].GetClient(group).ProposeAsync(TextMachine.Bytes(text)).WaitAsync(TestHost.Patience);

    /// <summary>The commands of a group, without their indexes.</summary>
    private async Task<string> ReadAsync(int number, string group)
    {
        var answer = await _service[number].GetClient(group).QueryAsync(default).WaitAsync(TestHost.Patience);
        return string.Join(' ', TextMachine.Text(answer.Answer).Split(' ').Select(applied => applied.Split(':')[^1]));
    }

    private ChangePosition PositionOf(int number) => _service.SystemOf(number).Changes.WatchPrefix("").Position;
}
