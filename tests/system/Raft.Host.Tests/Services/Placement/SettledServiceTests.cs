using System.Buffers;
using System.Net;
using System.Text.Json;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Catalog;
using Raft.Actors.Hosting;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Inspection;
using Xunit;

namespace Raft.Host.Tests.Services.Placement;

/// <summary>
/// A service with placement in which no replica has to move. No other test runs meanwhile: these expect that leaders stay, and
/// that processes answer within a second.
/// </summary>
[Collection(nameof(Processes.ProcessTests))]
[Trait(Lane.Name, Lane.Soak)]
public sealed class SettledServiceTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly NodeId N1 = new("n1");

    [Fact]
    public async Task Its_groups_hibernate_and_a_process_that_restarts_alone_has_the_whole_catalogue()
    {
        await using var fleet = new Fleet { Options = (_, raft) => raft.HibernateAfter = TimeSpan.FromSeconds(2) };
        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(status => status.Processes.Count == 3 && status.Groups.Count == 3);
        await HibernatesAsync(fleet);
        Assert.Equal(1, await fleet.ActorsOf(2).Get<Till>("a").AskAsync(new Pass(0)));
        await HibernatesAsync(fleet);
        var (_, whole) = await Eventually.GetAsync(
            () => CatalogueOfAsync(fleet[1]),
            read => read.Index.Value > Math.Max(read.Page.Table!.Version, read.Page.Entries.Max(e => e.Placement!.Version)));

        await fleet.StopAsync();
        await fleet.StartAsync(1);

        await Eventually.GetAsync(
            async () => JsonSerializer.Serialize((await CatalogueOfAsync(fleet[1])).Page),
            known => known == JsonSerializer.Serialize(whole));
    }

    [Fact]
    public async Task Each_process_learns_from_all_leaders_what_runs_and_has_run_without_waking_a_group()
    {
        await using var fleet = new Fleet { Options = (_, raft) => raft.HibernateAfter = TimeSpan.FromSeconds(5) };
        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(status => status.Processes.Count == 3 && status.Groups.Count == 3);
        await fleet.ActorsOf(2).Get<Till>("a").AskAsync(new Pass(0));
        await HibernatesAsync(fleet);

        foreach (var inspector in Enumerable.Range(1, 3).Select(n => fleet.ServicesOf(n).GetRequiredService<ActorInspector>()))
        {
            Assert.Empty((await inspector.GetRunningAsync()).SilentGroups);
            Assert.Equal(1, Assert.Single((await inspector.GetMethodsAsync()).Methods).Done);
            var actor = await inspector.FindAsync("Till", "a", ReadConsistency.Stale);
            Assert.True(actor.HasLeaderAnswered);
            Assert.NotNull(Assert.Single(actor.Commands).Duration);
            Assert.True(await IsHibernatingAsync(fleet));
        }
    }

    [Fact]
    public async Task Leaderships_that_one_process_has_taken_are_spread_again()
    {
        await using var fleet = new Fleet
        {
            Options = (_, raft) => raft.BalanceInterval = TimeSpan.FromSeconds(2),
            Tills = tills => (tills.Groups, tills.MaxGroups) = (6, 6),
        };
        await fleet.StartAsync(1, 2, 3);
        var spread = await fleet.SettlesAsync(status => status.Processes.Count(process => process.Leaderships == 2) == 3);

        await Task.WhenAll(spread.Groups.Where(group => group.Leader != N1).Select(
            group => fleet[1].Reach(group.Name).TransferLeadershipAsync(N1, Patience)));

        await fleet.SettlesAsync(status => status.Processes.Count(process => process.Leaderships == 2) == 3);
    }

    [Fact]
    public async Task A_process_is_not_live_while_a_group_that_was_added_to_a_set_hangs()
    {
        using var cleared = new ManualResetEventSlim();
        await using var fleet = new Fleet
        {
            Options = (_, raft) => raft.ApplyTimeout = TimeSpan.FromSeconds(1),
            Set = new Jams(cleared),
        };
        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(status => status.Processes.Count == 3);
        await ((JamHost)fleet[1].Runtime.Hosts[fleet.Set]).Groups.GrowAsync(2, default);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        async Task<HttpStatusCode> LiveAsync()
        {
            using var answer = await http.GetAsync($"{fleet.UrlOf(1)}/health/live");
            return answer.StatusCode;
        }

        await Eventually.GetAsync(LiveAsync, status => status == HttpStatusCode.OK);

        var jammed = fleet[1].GetClient("jams-1").QueryAsync("jam"u8.ToArray(), ReadConsistency.Stale);

        try
        {
            await Eventually.GetAsync(LiveAsync, status => status == HttpStatusCode.ServiceUnavailable);
        }
        finally
        {
            cleared.Set();
        }

        await jammed;
    }

    private static Task HibernatesAsync(Fleet fleet) => Eventually.TrueAsync(() => IsHibernatingAsync(fleet));

    /// <summary>The planner keeps the system group awake.</summary>
    private static async Task<bool> IsHibernatingAsync(Fleet fleet) =>
        (await Task.WhenAll(fleet[1].All.Skip(1).Select(served => served.Require().GetClusterAsync(Patience))))
        .All(nodes => nodes.Count == 3 && nodes.All(node => node.Status?.IsHibernating == true));

    private static async Task<(LogIndex Index, CatalogPage Page)> CatalogueOfAsync(RaftGroups groups)
    {
        var read = await CatalogCodec.Typed(groups.GetClient(RaftGroups.SystemGroup))
            .QueryAsync(new CatalogQuery(After: 0), ReadConsistency.Stale);
        return (read.AppliedIndex, read.Answer);
    }

    /// <summary>Its queries hang until the test clears them.</summary>
    private sealed class Jams(ManualResetEventSlim cleared) : NamedSet("jams")
    {
        public override ISetHost HostOn(ActorSystem system, FixedSet groups) => throw new NotSupportedException();

        public override ISetHost HostOn(ActorSystem system, PlacedSet groups) => new JamHost(groups, cleared);
    }

    private sealed record JamHost(PlacedSet Groups, ManualResetEventSlim Cleared) : ISetHost
    {
        public IStateMachine NewMachine(int number) => new Jam(Cleared);

        public Task StartAsync() => Task.CompletedTask;

        public Task<bool> HasAllGroupsAsync(CancellationToken cancellationToken) => Task.FromResult(true);
    }

    private sealed class Jam(ManualResetEventSlim cleared) : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
        {
            cleared.Wait();
            return default;
        }

        public void TakeSnapshot(IBufferWriter<byte> snapshot)
        {
        }

        public void Restore(ReadOnlySequence<byte> snapshot)
        {
        }
    }
}
