using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Hosting.Tests.Hosts;

/// <summary>A reminder that one build has stored, and later builds of the same actor.</summary>
public sealed class DeployTests : IDisposable
{
    private readonly TempFolder _root = new();

    public interface IFirst : IActor
    {
        Task Pay(int amount);
    }

    public interface IRenamed : IActor
    {
        [StoredName("Pay")]
        Task Charge([StoredName("amount")] int cents);
    }

    public interface IMisread : IActor
    {
        Task Pay(int cents);
    }

    public interface IGone : IActor
    {
        Task Charge(int amount);
    }

    public interface IWider : IActor
    {
        Task Pay(int amount, string currency = "EUR", DayOfWeek? day = DayOfWeek.Friday);
    }

    public void Dispose() => _root.Dispose();

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_method_takes_over_from_a_record_and_keeps_its_stored_names_when_it_is_renamed()
    {
        await using (var first = await StartAsync<WithRecord>())
            await first.Actors.Get<WithRecord>("a").TellAsync(new Pay(1));

        Assert.Empty(await MisreadAsync<First>());
        Assert.Empty(await MisreadAsync<Renamed>());
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_build_that_would_misread_a_stored_call_says_so()
    {
        await using (var first = await StartAsync<First>()) await first.Actors.Get<IFirst>("a").Pay(1);

        Assert.Matches(@"Amount is gone and Cents is new.*\[StoredName]", Assert.Single(await MisreadAsync<Misread>()));
        Assert.Contains("give it [StoredName(\"Pay\")]", Assert.Single(await MisreadAsync<Gone>()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_call_that_was_stored_without_a_parameter_gets_its_default_value() => Assert.Equal(
        new DeployTests_IWiderProxy.PayCall(1, "EUR", DayOfWeek.Friday),
        JsonSerializer.Deserialize<DeployTests_IWiderProxy.PayCall>("""{"Amount":1}"""));

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData("Actors:Name=tills", "n1 has data of actors-0, which the program does not name.")]
    [InlineData("Actors:Name=tills", "n1 has data of actors-0, which the program does not name.", "Placement=true")]
    [InlineData("JournalCluster=shpo", "To keep its data, set Raft:JournalCluster to shop;", "JournalCluster=shop")]
    [InlineData("JournalCluster=shop", "To keep its data, remove Raft:JournalCluster;")]
    [InlineData("NodeId=web", "has the journal of n1, and none of web. Set Raft:NodeId to n1;")]
    [InlineData("NodeId=web", "has the journal of n1, which Raft:Members does not name.", "Placement=false", "web=127.0.0.1:1")]
    [InlineData("Data=ROOT/data/n1", "has a journal, but Raft:Data must have a folder for each node. Set it to ")]
    [InlineData("Data=ROOT", "data has the journal of n1. Set Raft:Data to it;")]
    public async Task A_setting_with_which_the_node_would_overlook_its_data_is_refused(
        string setting, string why, string common = "Placement=false", string? members = null)
    {
        await using (var first = await StartAsync<First>(common)) await first.Actors.Get<IFirst>("a").Pay(1);
        string[] settings = [common, setting.Replace("ROOT", _root.Path, StringComparison.Ordinal)];

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => StartAsync<First>(members is null ? settings : [.. settings, $"Members={members}"]));

        Assert.Contains(why, refused.Message, StringComparison.Ordinal);
        await using var again = await StartAsync<First>(common);
        Assert.Single(await again.Actors.ListAsync<First>().ToListAsync());
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task An_empty_folder_with_its_new_name_does_not_let_a_renamed_node_start()
    {
        await (await StartAsync<First>()).DisposeAsync();
        Directory.CreateDirectory(_root.File("data/web"));

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync<First>("NodeId=web"));

        Assert.Contains("Set Raft:NodeId to n1;", refused.Message, StringComparison.Ordinal);
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_node_begins_empty_only_once_its_renamed_folder_has_left_the_data_folder()
    {
        await using (var first = await StartAsync<First>()) await first.Actors.Get<IFirst>("a").Pay(1);
        Directory.Move(_root.File("data/n1"), _root.File("data/n1.old"));

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync<First>());

        Assert.Contains("n1.old has the journal of n1.", refused.Message, StringComparison.Ordinal);
        Directory.Move(_root.File("data/n1.old"), _root.File("n1.old"));
        await using var again = await StartAsync<First>();
        Assert.Empty(await again.Actors.ListAsync<First>().ToListAsync());
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_node_is_refused_a_folder_with_the_journal_of_another_node()
    {
        await using (var first = await StartAsync<First>()) await first.Actors.Get<IFirst>("a").Pay(1);
        Directory.Move(_root.File("data/n1"), _root.File("data/n2"));

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(() => StartAsync<First>("NodeId=n2"));

        Assert.Contains("raft-actors-0-n1 of another node, and none of n2.", refused.Message, StringComparison.Ordinal);
        Directory.Move(_root.File("data/n2"), _root.File("data/n1"));
        await using var again = await StartAsync<First>();
        Assert.Single(await again.Actors.ListAsync<First>().ToListAsync());
    }

    [Fact]
    public async Task A_service_removes_the_file_by_which_raft_node_would_take_its_folder()
    {
        Directory.CreateDirectory(_root.File("data/n1"));
        await File.WriteAllTextAsync(_root.File("data/n1/node-id"), "n1\n");

        await using var service = await StartAsync<First>();

        Assert.False(File.Exists(_root.File("data/n1/node-id")));
    }

    [Fact]
    public async Task Akka_leaves_SIGTERM_to_the_host_which_first_finishes_open_requests()
    {
        await using var service = await StartAsync<First>();

        Assert.False(service.Get<ActorSystem>().Settings.Config.GetBoolean("akka.coordinated-shutdown.run-by-clr-shutdown-hook"));
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_start_with_too_many_groups_is_refused_and_leaves_the_former_settings_usable()
    {
        await using (var first = await StartAsync<First>()) await first.Actors.Get<IFirst>("a").Pay(1);

        var refused = await Assert.ThrowsAsync<ActorDefinitionException>(() => StartAsync<First>("Actors:Groups=4"));

        Assert.Contains("set Groups to 1", refused.Message, StringComparison.Ordinal);
        await using var again = await StartAsync<First>();
        Assert.Single(await again.Actors.ListAsync<First>().ToListAsync());
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task With_placement_too_many_groups_stop_the_service_with_exit_code_2()
    {
        await using (var first = await StartAsync<First>("Placement=true")) await first.Actors.Get<IFirst>("a").Pay(1);
        var app = Service.Builder(_root, "Production", "Placement=true", "Actors:Groups=4")
            .UseRaft(raft => raft.AddActors(actors => actors.Add<First>("Till")))
            .Build();

        // The number shows during the start or after it.
        var failure = await Record.ExceptionAsync(() => app.RunAsync().WaitAsync(TimeSpan.FromMinutes(1)));

        (var exitCode, Environment.ExitCode) = (Environment.ExitCode, 0);
        Assert.True(failure is null or OperationCanceledException, $"{failure}");
        Assert.Equal(2, exitCode);
    }

    [Theory]
    [InlineData("Tls=true")]
    [InlineData("Tls=false")]
    public async Task A_port_in_use_is_named_in_a_sentence(string transport)
    {
        using var other = new TcpListener(IPAddress.Loopback, port: 0);
        other.Start();

        var refused = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => StartAsync<First>(transport, "NodeId=n1", $"Members=n1={other.LocalEndpoint}"));

        Assert.Matches($"^Raft can't listen .*:{((IPEndPoint)other.LocalEndpoint).Port}", refused.Message);
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_class_that_seems_renamed_does_not_begin_empty()
    {
        await using (var first = await Service.StartAsync(_root, raft => raft.AddActors(actors => actors.Add<Misread>())))
            await first.Actors.Get<IMisread>("a").Pay(1);

        await using (var second = await Service.StartAsync(_root, raft => raft.AddActors(actors => actors.Add<Gone>())))
        {
            var failed = await Assert.ThrowsAsync<ActorFailedException>(() => second.Actors.Get<IGone>("a").Charge(1));
            Assert.Contains("If Gone was Misread, give it [StoredName(\"Misread\")]", failed.Message, StringComparison.Ordinal);
        }

        await using var named = await StartAsync<Gone>();
        await named.Actors.Get<IGone>("a").Charge(1);
    }

    private Task<Service> StartAsync<TActor>(params string[] settings)
        where TActor : ReplicatedActor =>
        Service.StartAsync(
            _root, raft => raft.AddActors((ReplicatedActorsOptions actors) => actors.Add<TActor>("Till")), settings);

    private async Task<IReadOnlyList<string>> MisreadAsync<TActor>()
        where TActor : ReplicatedActor
    {
        await using var service = await StartAsync<TActor>();
        await service.Actors.ListAsync<TActor>().ToListAsync();
        return (await service.Get<ActorInspector>().GetOverviewAsync()).Misread;
    }

    public sealed record Pay(int Amount) : ICommand;

    public sealed class WithRecord : ReplicatedActor<int>
    {
        public void Handle(Pay pay) => Context.RemindAt("again", Context.UtcNow.AddYears(1), pay);
    }

    public sealed class First : ReplicatedActor<int>, IFirst
    {
        public async Task Pay(int amount) =>
            Context.RemindAt<IFirst>("again", Context.UtcNow.AddYears(1), self => self.Pay(amount));
    }

    public sealed class Renamed : ReplicatedActor<int>, IRenamed
    {
        public async Task Charge(int cents) => State += cents;
    }

    public sealed class Misread : ReplicatedActor<int>, IMisread
    {
        public async Task Pay(int cents) => State += cents;
    }

    public sealed class Gone : ReplicatedActor<int>, IGone
    {
        public async Task Charge(int amount) => State += amount;
    }
}
