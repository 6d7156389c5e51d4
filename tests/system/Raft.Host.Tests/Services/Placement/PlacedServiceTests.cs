using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Actors.Doctor;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Actors.Sqlite;
using Raft.Host.Tests.Postgres;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Xunit;

namespace Raft.Host.Tests.Services.Placement;

public sealed class PlacedServiceTests
{
    private const int Tills = 8;

    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N4 = new("n4");

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_drained_process_serves_without_replicas_and_later_takes_its_share_again()
    {
        await using var fleet = new Fleet { HasTls = true };
        await DrainAndUndrainAsync(fleet);
    }

    [PostgresFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_same_holds_for_signed_logs_in_PostgreSQL()
    {
        await using var fleet = new Fleet { HasTls = true, SignsLog = true, Database = await PostgresServer.NewDatabaseAsync() };
        await DrainAndUndrainAsync(fleet);
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_service_that_turns_placement_on_in_a_rolling_restart_keeps_its_actors()
    {
        await using var fleet = new Fleet { Options = (_, raft) => raft.Placement = false };
        await fleet.StartAsync(1, 2, 3);
        await PayAsync(fleet, 1);

        fleet.Options = (_, _) => { };
        foreach (var number in new[] { 1, 2, 3 })
        {
            await fleet.StopAsync(number);
            await fleet.StartAsync(number);
            await PayAsync(fleet, number);
        }

        await fleet.StartAsync(4);
        await fleet.SettlesAsync(status => Of(status, N4)?.Replicas > 0);
        await HasCoinsAsync(fleet.ActorsOf(4), 4);
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_replicas_of_a_dead_process_are_rebuilt_and_it_joins_anew_when_it_returns()
    {
        // A split that n1's end interrupts is given up only after twice the fleet's long request timeout.
        await using var fleet = new Fleet
        {
            Options = (_, raft) => raft.RebuildAfter = TimeSpan.FromSeconds(4),
            Tills = tills => tills.MaxGroups = 2,
        };
        await fleet.StartAsync(1, 2, 3, 4);
        await PayAsync(fleet, 4);
        await fleet.SettlesAsync(status => Of(status, N4)?.Replicas > 0);

        await fleet.StopAsync(1);
        await fleet.SettlesAsync(status => status.Processes.Count == 3);
        await PayAsync(fleet, 2);
        await fleet.StartAsync(1);

        await fleet.SettlesAsync(status => Of(status, N1)?.Replicas > 0 && status.Processes.Count == 4);
        await HasCoinsAsync(fleet.ActorsOf(1), 2);
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Groups_serve_while_the_system_group_has_no_leader_also_after_a_restart()
    {
        await using var fleet = new Fleet { CreatesGroups = true, Options = (_, raft) => raft.Replicas = 1 };
        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(status => status.Processes.Count == 3);
        await fleet[1].EnsureAsync("notes", "store");
        var settled = await fleet.SettlesAsync(_ => true);
        var holder = settled.Groups.Single(group => group.Name == "notes").Leader!.Value.Value[1] - '0';

        await fleet.StopAsync();
        await fleet.StartAsync(holder);

        await Eventually.TrueAsync(() => fleet[holder].All.Any(served => served.Name == "notes"));
        await new KeyValueClient(fleet[holder].GetClient("notes")).PutAsync("a", "b"u8.ToArray(), default);
        Assert.Null((await fleet[holder].Placement!.GetStatusAsync()).Planner);
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Processes_that_stop_hand_their_replicas_over_and_a_client_of_former_holders_finds_them()
    {
        await using var fleet = new Fleet { Options = (_, raft) => raft.DrainOnStop = TimeSpan.FromMinutes(2) };
        await fleet.StartAsync(1, 2, 3, 4, 5, 6);
        await PayAsync(fleet, 5);
        await fleet.SettlesAsync(status => status.Processes.Count(process => process.Replicas > 0) == 6);
        await fleet[3].Placement!.DrainAsync(new NodeId("n3"));

        await fleet.StopAsync(1, 2);

        await fleet[3].Placement!.WaitUntilDrainedAsync(new NodeId("n3"));
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddReplicatedActors().AddAkka("fleet", akka => akka.AddHocon(Shop.Quiet, HoconAddMode.Prepend)
            .WithReplicatedActorsClient("tills", client => client.Contacts = [fleet.MemberOf(3)]));
        using var outside = builder.Build();
        await outside.StartAsync();
        var actors = outside.Services.GetRequiredService<IActorClient>();
        await HasCoinsAsync(actors, 1);
        await Eventually.TrueAsync(
            async () => await actors.QueryAsync<Till, int>("t0", new CountCoins(), ReadConsistency.Stale, default) == 1);
        await outside.StopAsync();
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_backup_through_a_process_without_replicas_is_restored_on_other_processes()
    {
        await using var fleet = new Fleet { CreatesGroups = true };
        await fleet.StartAsync(1, 2, 3, 4);
        await PayAsync(fleet, 1);
        await fleet.SettlesAsync(status => Of(status, N4)?.Replicas > 0);
        await fleet[4].EnsureAsync("notes", "store");
        await new KeyValueClient(fleet[4].GetClient("notes")).PutAsync("a", "b"u8.ToArray(), default);
        await fleet[1].Placement!.DrainAsync(N1);
        await fleet[1].Placement!.WaitUntilDrainedAsync(N1);
        await fleet.SettlesAsync(_ => true);
        Assert.DoesNotContain(await fleet[1].DiagnoseAsync(), finding => finding.Severity == Severity.Problem);
        using var bytes = new MemoryStream();
        await (await fleet[1].OpenBackupAsync()).CopyToAsync(bytes, default);

        await fleet.StopAsync();
        for (var number = 1; number <= 4; number++) Directory.Delete(fleet.FolderOf(number), recursive: true);
        await using (var node = await RaftOfflineNode.OpenAsync("fleet", "n1", akka => akka.WithSqliteJournal(fleet.FolderOf(1))))
        {
            bytes.Position = 0;
            await node.RestoreAsync(bytes, ["n1", "n2", "n3"]);
        }

        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(status => status.Processes.Count == 3 && status.Groups.All(group => group.Voters.Contains(N1)));
        await HasCoinsAsync(fleet.ActorsOf(3), 1);
        Assert.NotNull((await new KeyValueClient(fleet[1].GetClient("notes")).GetAsync("a")).Value);
        Assert.True(await fleet[1].DropAsync("notes"));
    }

    private static async Task DrainAndUndrainAsync(Fleet fleet)
    {
        await fleet.StartAsync(1, 2, 3);
        await PayAsync(fleet, 1);
        await fleet.SettlesAsync(status => status.Processes.Count == 3);
        var placement = fleet[2].Placement!;
        Assert.Contains(
            "3 processes", (await Assert.ThrowsAsync<MembersRefusedException>(() => placement.DrainAsync(N1))).Message);

        await fleet.StartAsync(4);
        await fleet.SettlesAsync(status => Of(status, N4)?.Replicas > 0);
        await placement.DrainAsync(N1);
        await placement.WaitUntilDrainedAsync(N1);
        Assert.All(fleet[1].All.Skip(1), served => Assert.Null(served.Group));
        await PayAsync(fleet, 1);

        await placement.UndrainAsync(N1);
        await fleet.SettlesAsync(status => Of(status, N1) is { State: ProcessState.Up, Replicas: > 0 });
        await HasCoinsAsync(fleet.ActorsOf(4), 2);
        var inspector = fleet.ServicesOf(4).GetRequiredService<ActorInspector>();
        await Eventually.GetAsync(() => inspector.GetOverviewAsync(), overview => overview.Processes.Count == 4);
    }

    private static ProcessStatus? Of(PlacementStatus status, NodeId node) => status.Processes.FirstOrDefault(p => p.Node == node);

    private static Task<int[]> PayAsync(Fleet fleet, int process) =>
        Task.WhenAll(
            Enumerable.Range(0, Tills).Select(till => fleet.ActorsOf(process).Get<Till>($"t{till}").AskAsync(new Pass(0))));

    private static async Task HasCoinsAsync(IActorClient actors, int coins) => Assert.All(
        await Task.WhenAll(Enumerable.Range(0, Tills).Select(till => actors.Get<Till>($"t{till}").AskAsync(new CountCoins()))),
        counted => Assert.Equal(coins, counted));
}
