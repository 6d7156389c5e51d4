using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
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

    [Theory]
    [InlineData("tickets", "seats", false, false)]
    [InlineData("tickets", "seats", false, true)]
    [InlineData("orders.1", "orders.2", true, false)]
    public async Task A_renamed_group_stops_the_start_and_a_rollback_has_its_data(
        string former, string renamed, bool createsGroups, bool isPlaced)
    {
        Task<Service> StartAsync(string group) => Service.StartAsync(
            _root,
            raft => (createsGroups ? WithKind(raft, "store") : raft.AddLocks()).AddStateMachine<KeyValueStore>(group),
            $"Placement={isPlaced}");
        await using (var first = await StartAsync(former))
        {
            await PutAsync(first, former);
            if (createsGroups) await first.Get<RaftGroups>().CreateAsync("tenant", "store");
        }

        Assert.Equal($"UnusedGroups={former}", await AdviceAsync(() => StartAsync(renamed)));

        await using var rolledBack = await StartAsync(former);
        Assert.True(await HasAsync(rolledBack, former));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task Every_feature_that_was_removed_is_named()
    {
        await using (var first = await Service.StartAsync(_root, raft => WithKind(raft, "store")
            .AddActors(actors => actors.Add<Counter>()).AddLocks().AddLease().AddPersistence()))
        {
            await first.Get<RaftGroups>().CreateAsync("tenant", "store");
            await IsReadyAsync(first);
        }

        var advice = await AdviceAsync(() => Service.StartAsync(_root, raft => raft.AddStateMachine<KeyValueStore>("new")));

        Assert.Equal("UnusedGroups=store,actors-0,leases,locks,persistence-0,system", advice);
    }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_advice_rolls_back_a_deployment_that_added_a_group_and_keeps_its_data_until_it_is_dropped(bool isPlaced)
    {
        Task<Service> StartAsync(bool hasTickets, params string[] settings) => Service.StartAsync(
            _root,
            raft => (hasTickets ? raft.AddStateMachine<KeyValueStore>("tickets") : raft).AddLocks(),
            [$"Placement={isPlaced}", .. settings]);
        await using (var added = await StartAsync(hasTickets: true)) await PutAsync(added, "tickets");
        var advice = await AdviceAsync(() => StartAsync(hasTickets: false));

        await using (var rolledBack = await StartAsync(hasTickets: false, advice)) await IsReadyAsync(rolledBack);
        await using (var again = await StartAsync(hasTickets: true, advice)) Assert.True(await HasAsync(again, "tickets"));
        await using (var removed = await StartAsync(hasTickets: false, advice))
        {
            await IsReadyAsync(removed);
            Assert.True(await removed.Get<RaftGroups>().DropAsync("tickets"));
            Assert.False(await removed.Get<RaftGroups>().DropAsync("tickets"));
        }

        await using (var without = await StartAsync(hasTickets: false)) await IsReadyAsync(without);
        if (isPlaced) return;
        await using var anew = await StartAsync(hasTickets: true);
        Assert.False(await HasAsync(anew, "tickets"));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_group_is_not_dropped_before_it_has_left_the_code_of_the_other_nodes()
    {
        var port = RaftProcess.FreePorts(2);
        Task<Service> StartAsync(string node, bool hasTickets) => Service.StartAsync(
            _root,
            raft => (hasTickets ? raft.AddStateMachine<KeyValueStore>("tickets") : raft).AddLocks(),
            [$"NodeId={node}", $"Members=n1=127.0.0.1:{port},n2=127.0.0.1:{port + 1}", "UnusedGroups=tickets"]);
        await using var former = await StartAsync("n2", hasTickets: true);
        await using (var first = await StartAsync("n1", hasTickets: true))
        {
            await PutAsync(first, "tickets");
            await PutAsync(first, "locks");
        }

        await using (var deployed = await StartAsync("n1", hasTickets: false))
        {
            await PutAsync(deployed, "locks");
            var refused = await Assert.ThrowsAsync<GroupRefusedException>(() => deployed.Get<RaftGroups>().DropAsync("tickets"));
            Assert.Contains("the program of n2 still has it", refused.Message, StringComparison.Ordinal);
        }

        await using var rolledBack = await StartAsync("n1", hasTickets: true);
        Assert.True(await HasAsync(rolledBack, "tickets"));
    }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_kind_that_has_groups_stops_the_start_until_they_are_dropped(bool isPlaced)
    {
        Task<Service> StartAsync(string kind, params string[] settings) =>
            Service.StartAsync(_root, raft => WithKind(raft, kind).AddLocks(), [$"Placement={isPlaced}", .. settings]);
        await using (var first = await StartAsync("store")) await first.Get<RaftGroups>().CreateAsync("tenant", "store");
        await (await StartAsync("store")).DisposeAsync();

        var advice = await AdviceAsync(() => StartAsync("shop"));
        await using (var second = await StartAsync("shop", advice))
        {
            await IsReadyAsync(second);
            Assert.True(await second.Get<RaftGroups>().DropAsync("tenant"));
        }

        Assert.Equal("UnusedGroups=store", advice);
        await (await StartAsync("shop")).DisposeAsync();
    }

    [Fact]
    public async Task A_group_that_has_never_begun_has_nothing_to_keep()
    {
        var port = RaftProcess.FreePorts(2);
        string[] oneOfTwo = ["NodeId=n1", $"Members=n1=127.0.0.1:{port},n2=127.0.0.1:{port + 1}"];
        await using (var canary = await Service.StartAsync(_root, raft => raft.AddStateMachine<KeyValueStore>("new"), oneOfTwo))
        {
            var waiting = canary.Get<RaftGroups>().GetGroup("new");
            await Assert.ThrowsAsync<NodeDownException>(() => waiting.GetStatusAsync(TimeSpan.FromMinutes(1)));
        }

        await using var rolledBack = await Service.StartAsync(_root, raft => raft.AddLocks(), oneOfTwo);

        Assert.Equal(["locks"], rolledBack.Get<RaftGroups>().Names);
    }

    [Fact]
    public async Task Placement_is_not_turned_off_again()
    {
        await using (var first = await Service.StartAsync(_root, raft => raft.AddLocks(), "Placement=true"))
            await PutAsync(first, "locks");

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => Service.StartAsync(_root, raft => raft.AddLocks()));

        Assert.Contains("Raft:Placement, which can't be turned off", refused.Message, StringComparison.Ordinal);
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

    private static RaftBuilder WithKind(RaftBuilder raft, string kind) =>
        raft.AddGroups(groups => groups.AddKind<KeyValueStore>(kind));

    private static async Task PutAsync(Service service, string group) =>
        await new KeyValueClient(service.Get<RaftGroups>().GetClient(group)).PutAsync("a", new byte[1], WriteCondition.None);

    private static async Task<bool> HasAsync(Service service, string group) =>
        (await new KeyValueClient(service.Get<RaftGroups>().GetClient(group)).GetAsync("a")).Value is not null;

    private static Task<HealthReport> IsReadyAsync(Service service) => Eventually.GetAsync(
        () => service.Get<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains("ready")),
        report => report.Status == HealthStatus.Healthy);

    /// <summary>Returns the setting that a refused start names.</summary>
    private static async Task<string> AdviceAsync(Func<Task> start)
    {
        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(start);
        return $"UnusedGroups={refused.Message.Split("set Raft:UnusedGroups to ")[1].Split(". ")[0]}";
    }

    private WebApplication Build(Action<RaftBuilder> configure)
    {
        var builder = Service.Builder(_root, "Production");
        builder.Logging.AddProvider(_log);
        return builder.UseRaft(configure).Build();
    }
}
