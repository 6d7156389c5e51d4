using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Hosting.Tests.Typed;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>The names that a program gives to the groups of its state machines.</summary>
public sealed class GroupNamesTests : IDisposable
{
    private readonly TempFolder _root = new();
    private readonly LogLines _log = new();

    private string Logged => string.Join('\n', _log.All);

    public void Dispose()
    {
        _root.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task A_state_machine_whose_group_is_renamed_does_not_begin_empty()
    {
        Task<Service> StartAsync(string group) => Service.StartAsync(_root, raft => raft.AddStateMachine<KeyValueStore>(group));
        await (await StartAsync("tickets")).DisposeAsync();

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync("seats"));

        Assert.Contains("has the group 'tickets', and none that the program names.", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("tickets", "seats", false)]
    [InlineData("orders.1", "orders.2", true)]
    [InlineData("orders.1", "orders", true)]
    public async Task A_group_that_the_program_has_lost_beside_others_is_warned_of_at_each_start(
        string former, string renamed, bool createsGroups)
    {
        Action<RaftBuilder> With(string group) => raft =>
            (createsGroups ? raft.AddGroups(groups => groups.AddKind<KeyValueStore>("store")) : raft.AddLocks())
            .AddStateMachine<KeyValueStore>(group);
        await using (var first = await Service.StartAsync(_root, With(former)))
            await new KeyValueClient(first.Get<RaftGroups>().GetClient(former)).PutAsync("a", new byte[1], WriteCondition.None);
        await (await Service.StartAsync(_root, With(renamed))).DisposeAsync();

        await using var service = await Service.StartAsync(Build(With(renamed)));

        Assert.Contains($"The data of {former} is unused:", Logged, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_service_that_creates_groups_keeps_them_and_is_refused_another_name_for_its_actors()
    {
        static void Configure(RaftBuilder raft) =>
            raft.AddActors(actors => actors.Add<Counter>()).AddGroups(groups => groups.AddKind<KeyValueStore>("store"));
        await using (var first = await Service.StartAsync(_root, Configure))
            await first.Get<RaftGroups>().CreateAsync("tenant-7", "store");

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => Service.StartAsync(_root, Configure, "Actors:Name=shop"));
        await using var again = await Service.StartAsync(Build(raft => Configure(raft.AddLocks())));

        Assert.Contains("has the groups of 'actors', and none of 'shop'.", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("is unused", Logged, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_has_only_split_groups_of_its_actors_may_return_to_their_name()
    {
        static void Configure(RaftBuilder raft) =>
            raft.AddActors(actors => actors.Add<Counter>()).AddGroups(groups => groups.AddKind<KeyValueStore>("store"));
        static void WithSplit(RaftBuilder raft) => Configure(raft.AddStateMachine<KeyValueStore>("actors-1.14"));
        await using (var first = await Service.StartAsync(_root, WithSplit, "Actors:Name=wrong"))
        {
            await first.Actors.ListAsync<Counter>().ToListAsync();
            await first.Get<RaftGroups>().CreateAsync("tenant", "store");
            var split = new KeyValueClient(first.Get<RaftGroups>().GetClient("actors-1.14"));
            await split.PutAsync("a", new byte[1], WriteCondition.None);
        }

        await using var service = await Service.StartAsync(Build(Configure));

        Assert.Contains("The data of wrong-0 is unused", Logged, StringComparison.Ordinal);
        Assert.Contains("If the group actors-1.14 is from a split", Logged, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_with_the_group_of_a_split_is_refused_without_placement()
    {
        static void Configure(RaftBuilder raft) => raft.AddActors(actors => actors.Add<Counter>());
        static void WithSplit(RaftBuilder raft) => Configure(raft.AddStateMachine<KeyValueStore>("actors-1.14"));
        await using (var first = await Service.StartAsync(_root, WithSplit, "Placement=true"))
        {
            var split = new KeyValueClient(first.Get<RaftGroups>().GetClient("actors-1.14"));
            await split.PutAsync("a", new byte[1], WriteCondition.None);
        }

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => Service.StartAsync(_root, Configure));

        Assert.Contains("Set Raft:Placement to true again.", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_name_that_the_actors_reserve_is_refused_at_the_first_start()
    {
        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => Service.StartAsync(
            _root, raft => raft.AddActors(actors => actors.Add<Counter>()).AddStateMachine<KeyValueStore>("actors-1")));

        Assert.StartsWith("The actors reserve the name actors-1.", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_groups_with_one_state_machine_are_chosen_by_key_and_a_client_without_one_is_warned_of()
    {
        var app = Build(raft => raft.AddStateMachine<KeyValueStore>("a").AddStateMachine<KeyValueStore>("b"));
        await using var service = await Service.StartAsync(app);
        IRaftClient GroupOf(string key) => app.Services.GetRequiredKeyedService<IRaftClient<KeyValueStore>>(key).Group;

        Assert.Same(app.Services.GetRequiredKeyedService<IRaftClient>("a"), GroupOf("a"));
        Assert.DoesNotContain("FromKeyedServices", Logged, StringComparison.Ordinal);
        Assert.Same(GroupOf("b"), service.Get<IRaftClient<KeyValueStore>>().Group);
        Assert.Contains("addresses 'b', the last of several groups", Logged, StringComparison.Ordinal);
    }

    private WebApplication Build(Action<RaftBuilder> configure)
    {
        var builder = Service.Builder(_root, "Production");
        builder.Logging.AddProvider(_log);
        return builder.UseRaft(configure).Build();
    }
}
