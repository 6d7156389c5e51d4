using System.Net;
using System.Security.Claims;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Coordination;
using Raft.Hosting.Tests.Typed;

namespace Raft.Hosting.Tests.Hosts;

public sealed class ServiceTests : IDisposable
{
    private readonly TempFolder _root = new();
    private readonly int _port = RaftProcess.FreePorts(3);

    private string[] Alone => ["NodeId=n1", $"Members=n1=127.0.0.1:{_port}"];

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task Without_settings_a_service_is_one_durable_node_on_any_free_port()
    {
        using var other = new TempFolder();
        await using var neighbour = await Service.StartAsync(other, Counters);
        await using (var first = await Service.StartAsync(_root, Counters)) await first.Actors.Get<ICounter>("a").Add(2);

        await using var second = await Service.StartAsync(_root, Counters);

        Assert.Equal((3, 1), (await second.Actors.Get<ICounter>("a").Add(1), await neighbour.Actors.Get<ICounter>("a").Add(1)));
    }

    [Theory]
    [InlineData("Production")]
    [InlineData("Development")]
    public async Task A_web_application_gets_its_endpoints_problems_and_the_requests_user(string environment)
    {
        var app = Service.Builder(_root, environment, Alone)
            .UseRaft(raft => raft.AddActors(actors => actors.Add<Counter>().Add<RequestContextTests.Witness>())).Build();
        app.Use((http, next) =>
        {
            http.User = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, "ann")], "test"));
            return next(http);
        });
        app.MapGet("/{by}", (int by, IActorClient actors) => actors.Get<ICounter>("a").Add(by));
        app.MapGet("/note/{how}", (string how, IActorClient actors) => actors.Get<RequestContextTests.IWitness>("a").Note(how));
        await using var service = await Service.StartAsync(app);

        Assert.Equal("2", await service.Http.GetStringAsync("/2"));
        using var refused = await service.Http.GetAsync("/-1");
        await service.Http.GetStringAsync("/note/web");

        Assert.Equal(HttpStatusCode.Conflict, refused.StatusCode);
        Assert.Contains("It only counts up.", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(["web:   ann"], await service.Actors.Get<RequestContextTests.IWitness>("a").Notes());
        Assert.Contains("<html", await service.Http.GetStringAsync("/raft"), StringComparison.Ordinal);
        Assert.Contains("Counter", await service.Http.GetStringAsync("/raft/api/kinds"), StringComparison.Ordinal);
        await service.Http.GetStringAsync("/health/live");
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task Three_nodes_and_a_client_differ_only_in_their_settings()
    {
        var members = string.Join(',', Enumerable.Range(0, 3).Select(i => $"n{i + 1}=127.0.0.1:{_port + i}"));
        var nodes = await Task.WhenAll(Enumerable.Range(1, 3).Select(number => Service.StartAsync(
            _root, raft => raft.AddActors(actors => actors.Add<Room>().Add<Player>()), $"NodeId=n{number}",
            $"Members={members}")));
        await using Service n1 = nodes[0], n2 = nodes[1], n3 = nodes[2];
        await using var client = await Service.StartAsync(_root, configure: null, $"Contacts={members}");

        await n2.Actors.Get<IPlayer>(Guid.Empty).Go(7);

        var visitor = Assert.Single(await client.Actors.Get<IRoom>(7).Visitors());
        Assert.Equal($"player {Guid.Empty:N}", await visitor.Describe());
        Assert.Equal(["7"], await client.Actors.ListAsync<IRoom>().ToListAsync());
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task The_first_call_of_a_generic_host_waits_for_a_node_that_starts_later()
    {
        var members = $"Members=n1=127.0.0.1:{_port},n2=127.0.0.1:{_port + 1}";
        string[] settings = ["NodeId=n1", members, "Actors:Groups=1", "Client:RequestTimeout=3s", "Actors:StartTimeout=10m"];
        using var first = new HostBuilder()
            .UseContentRoot(_root.Path)
            .UseEnvironment(Environments.Development)
            .ConfigureAppConfiguration(
                configuration => configuration.AddCommandLine([.. settings.Select(one => $"--Raft:{one}")]))
            .UseRaft(Counters)
            .Build();
        await first.StartAsync();
        var counted = first.Services.GetRequiredService<IActorClient>().Get<ICounter>("a").Count().AsTask();

        // A listing does not wait, so its failure shows that the client's time has passed.
        await Assert.ThrowsAsync<RaftUnavailableException>(
            async () => await first.Services.GetRequiredService<IActorClient>().ListAsync<ICounter>().ToListAsync());
        await using var second = await Service.StartAsync(_root, Counters, "NodeId=n2", members);

        Assert.Equal(0, await counted);
        await first.StopAsync();
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task All_features_share_the_node_of_an_existing_actor_system()
    {
        async Task<Service> StartAsync()
        {
            var builder = Service.Builder(_root, "Production", [.. Alone, "SnapshotAfterBytes=1"]);
            builder.Services.AddAkka("own", akka => akka.AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend));
            builder.UseRaft(raft => Counters(raft.AddStateMachine<Tickets>("tickets").AddLocks().AddLease().AddPersistence()));
            return await Service.StartAsync(builder.Build());
        }

        await using (var first = await StartAsync())
        {
            Assert.True(await first.Get<IRaftClient<Tickets>>().ProposeAsync("A1"));
            await using var held = await first.Get<Coordinator>().AcquireAsync("job");
            Assert.Equal(("own", 1), (first.Get<ActorSystem>().Name, await first.Actors.Get<ICounter>("a").Add(1)));
            await Eventually.TrueAsync(async () => (await first.Http.GetAsync("/health/ready")).IsSuccessStatusCode);
        }

        await using var second = await StartAsync();
        var tickets = second.Get<IRaftClient<Tickets>>();
        Assert.Equal((true, false), (await tickets.QueryAsync("A1"), await tickets.ProposeAsync("A1")));
        await Assert.ThrowsAsync<RequestRefusedException>(() => tickets.ProposeAsync(null!));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_service_creates_groups_issues_tokens_and_lists_the_alarms_of_all_groups()
    {
        const string Root = "the-root-token-of-this-test";
        await using var service = await Service.StartAsync(
            _root,
            raft => raft.AddLocks().AddGroups(groups => groups.AddKind("store", () => new KeyValueStore())),
            [.. Alone, $"Api:Token={Root}", "Api:IssueTokens=true", "MaxStateBytes=4096"]);
        service.Http.DefaultRequestHeaders.Authorization = new("Bearer", Root);
        var groups = service.Get<RaftGroups>();

        await groups.CreateAsync("shop", "store");
        await new KeyValueClient(groups.GetClient("shop")).PutAsync("big", new byte[5000], WriteCondition.None);

        Assert.Equal(HttpStatusCode.OK, (await service.Http.GetAsync("/raft/api/tokens")).StatusCode);
        Assert.Equal(["shop"], (await groups.ListAsync()).Where(group => group.Alarms.Count > 0).Select(group => group.Name));
        Assert.Contains("max-state-bytes", await service.Http.GetStringAsync("/raft/api/groups"), StringComparison.Ordinal);
    }

    [Fact]
    public void Tokens_are_not_issued_without_a_store() => Assert.StartsWith(
        "Raft:Api:IssueTokens needs AddLocks",
        Assert.Throws<RaftConfigurationException>(
            () => Service.Builder(_root, "Production", "Api:IssueTokens=true").UseRaft(Counters).Build()).Message,
        StringComparison.Ordinal);

    [Fact]
    public async Task A_node_with_data_refuses_another_journal()
    {
        await (await Service.StartAsync(_root, Counters, Alone)).DisposeAsync();

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => Service.StartAsync(_root, Counters, [.. Alone, "Postgres=Host=127.0.0.1;Port=1"]));

        Assert.Contains(
            "has this node's journal, but Raft:Postgres names another one", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("n1", "is in PostgreSQL. Set Raft:Postgres;")]
    [InlineData("web", "has the journal of web, and none of n1.")]
    public async Task A_node_whose_journal_is_in_PostgreSQL_does_not_begin_an_empty_one(string node, string why)
    {
        var marks = Directory.CreateDirectory(_root.File($"data/{node}/postgres"));
        await File.WriteAllTextAsync(Path.Combine(marks.FullName, "journal-groups"), $"raft-actors-0-{node}\n");

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => Service.StartAsync(_root, Counters));

        Assert.Contains(why, refused.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(_root.File("data/n1/journal.db")));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_node_that_has_moved_to_PostgreSQL_does_not_return_to_its_older_SQLite_journal()
    {
        await (await Service.StartAsync(_root, Counters)).DisposeAsync();
        var marks = Directory.CreateDirectory(_root.File("data/n1/postgres")).FullName;
        await File.WriteAllTextAsync(Path.Combine(marks, "journal-groups"), "raft-actors-0-n1\n");
        await File.WriteAllTextAsync(Path.Combine(marks, "journal-state"), "ended in order\n");

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => Service.StartAsync(_root, Counters));

        Assert.Contains("is in PostgreSQL. Set Raft:Postgres;", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_result_of_a_committed_command_stops_no_node_by_losing_its_type() => Assert.Equal(
        "7"u8, ((IStateMachine)new Echo()).Apply(new CommandContext(new(1), new(1), TimeSpan.Zero), "7"u8.ToArray()).Span);

    [Fact]
    public void A_state_machine_refuses_a_state_that_its_snapshots_would_lose() => Assert.StartsWith(
        "JSON does not keep Hidden._count",
        Assert.Throws<ActorDefinitionException>(() => new Lossy()).Message,
        StringComparison.Ordinal);

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_command_with_a_null_that_its_type_forbids_is_refused_before_it_can_stop_the_nodes()
    {
        await using var service = await Service.StartAsync(_root, raft => raft.AddStateMachine<Lengths>("lengths"), Alone);
        var lengths = service.Get<IRaftClient<Lengths>>();

        var refused = await Assert.ThrowsAsync<RequestRefusedException>(() => lengths.ProposeAsync(new Measure(null!, "cm")));

        Assert.Contains("'Text'", refused.Message, StringComparison.Ordinal);
        Assert.Equal(3, await lengths.ProposeAsync(new Measure("abc", Unit: null)));
    }

    private static void Counters(RaftBuilder raft) => raft.AddActors(actors => actors.Add<Counter>());

    public sealed class Tickets : RaftStateMachine<HashSet<string>, string, bool, string, bool>
    {
        protected override bool Apply(CommandContext context, string command) => State.Add(command);

        protected override bool Query(string query) => State.Contains(query);
    }

    public sealed record Measure(string Text, string? Unit);

    public sealed class Lengths : RaftStateMachine<int, Measure, int, int, int>
    {
        protected override int Apply(CommandContext context, Measure command) => State += command.Text.Length;

        protected override int Query(int query) => State;
    }

    public sealed class Hidden
    {
        private Func<int> _count = () => 0;

        public int Count() => _count();

        public int Increase() => (_count = () => 1)();
    }

    public sealed class Lossy : RaftStateMachine<Hidden, int, int, int, int>
    {
        protected override int Apply(CommandContext context, int command) => State.Increase();

        protected override int Query(int query) => State.Count();
    }

    public sealed class Echo : RaftStateMachine<int, int, object, int, int>
    {
        protected override object Apply(CommandContext context, int command) => command;

        protected override int Query(int query) => State;
    }
}
