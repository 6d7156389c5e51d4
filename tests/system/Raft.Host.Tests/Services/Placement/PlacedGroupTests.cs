using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Configuration;
using Raft.Actors.Effects;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Watching;
using Xunit;

namespace Raft.Host.Tests.Services.Placement;

/// <summary>Code that was written for a replica in every process works with placement.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class PlacedGroupTests
{
    private const string Mail = "mail";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Effects_watches_and_the_work_of_the_leader_follow_a_replica_that_leaves_and_returns()
    {
        var seen = new ConcurrentQueue<string>();
        await using var fleet = new Fleet { Options = (_, raft) => raft.Replicas = 1, Group = (Mail, () => new Mailer()) };
        fleet.Services = services => services.AddSingleton(seen).AddHostedService<Sender>().AddHostedService<Leading>();
        await fleet.StartAsync(1, 2, 3, 4);
        await fleet.SettlesAsync(status => status.Processes.Count == 4);
        var (group, placement) = (fleet[1].GetGroup(Mail), fleet[1].Placement!);
        await using var client = group.CreateClient();
        var start = await client.ProposeAsync(new[] { byte.MaxValue });
        await using var changes = group.Changes.WatchTopic(Mail, new ChangePosition(start.Index)).GetAsyncEnumerator();
        var holders = new HashSet<NodeId>();

        for (byte letter = 0; letter == holders.Count; letter++)
        {
            await fleet.SettlesAsync(_ => true);
            await client.ProposeAsync(new[] { letter });
            Assert.True(await changes.MoveNextAsync().AsTask().WaitAsync(Timeout));
            Assert.Equal(letter, changes.Current.Value!.Value.Span[0]);
            await Eventually.TrueAsync(() => seen.Contains($"sent {letter}"));
            var leader = await Eventually.GetAsync(
                async () => (await group.GetClusterAsync(Timeout)).Select(view => view.Status)
                    .FirstOrDefault(status => status?.Role == RaftRole.Leader),
                status => seen.Contains($"leads {status?.Term}"));
            holders.Add(leader!.NodeId);
            await placement.DrainAsync(leader.NodeId);
            await placement.WaitUntilDrainedAsync(leader.NodeId);
            await placement.UndrainAsync(leader.NodeId);
        }
    }

    [Fact]
    public async Task A_created_group_answers_in_each_process_although_only_one_has_a_replica()
    {
        await using var fleet = new Fleet { CreatesGroups = true, Options = (_, raft) => raft.Replicas = 1 };
        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(status => status.Processes.Count == 3 && status.Groups.Count == 3);

        for (var number = 1; number <= 3; number++)
        {
            var group = await fleet[number].CreateAsync("notes", "store");

            Assert.Same(group, fleet[number].GetGroup("notes"));
            Assert.Equal(RaftRole.Leader, (await group.GetStatusAsync(Timeout)).Role);
        }
    }

    [Fact]
    public async Task A_group_can_be_dropped_once_it_has_left_the_code_of_all_processes()
    {
        await using var fleet = new Fleet { Group = (Mail, () => new Mailer()), Options = (_, raft) => raft.UnusedGroups = Mail };
        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(status => status.Groups.Count == 4);
        await DeployAsync(fleet, hasMail: false, 1, 2);

        var refused = await Assert.ThrowsAsync<GroupRefusedException>(() => fleet[1].DropAsync(Mail));
        Assert.Equal("The group mail was not dropped: the program of n3 still has it.", refused.Message);

        await DeployAsync(fleet, hasMail: false, 3);
        Assert.True(await fleet[1].DropAsync(Mail));
        await fleet.SettlesAsync(status => status.Groups.Count == 3);

        await DeployAsync(fleet, hasMail: true, 3);
        await Eventually.TrueAsync(async () => (await fleet[3].GetGroup(Mail).GetClusterAsync(TimeSpan.FromSeconds(1)))
            .Any(view => view.Down?.Reason == "the group was dropped, so give it another name"));
    }

    [Fact]
    public async Task A_renamed_group_stops_also_the_processes_without_a_replica_of_it()
    {
        await using var fleet = new Fleet { Options = (_, raft) => raft.Replicas = 1, Group = (Mail, () => new Mailer()) };
        fleet.Tills = tills => tills.MaxGroups = 2;
        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(status => status.Groups.Count == 3);
        for (var number = 1; number <= 3; number++)
            await Eventually.TrueAsync(() => fleet[number].Cataloged!.Entries.Any(one => one is { Name: Mail, Created: > 0 }));
        await fleet.StopAsync();

        fleet.Group = ("post", () => new Mailer());

        for (var number = 1; number <= 3; number++)
            await Assert.ThrowsAsync<RaftConfigurationException>(() => fleet.StartAsync(number));
    }

    [Fact]
    public async Task A_process_that_joins_with_other_names_creates_no_group_until_the_former_ones_are_unused()
    {
        await using var fleet = new Fleet { Groups = 1, Options = (_, raft) => raft.Replicas = 1 };
        fleet.Tills = tills => tills.MaxGroups = 1;
        async Task<bool> DeclaresAsync()
        {
            var planner = fleet[4].Cataloged!.Context;
            await Eventually.TrueAsync(() => planner.Follower.Reader.Entries.Any(entry => entry.Name == "tills-0"));
            var status = await Eventually.GetAsync(
                () => planner.GetClusterStatusAsync(),
                seen => seen.Members.Count == 4 && seen.Reports.Values.Count(report => report.HasLooked) == 4);
            return await new GroupCreation(planner).DeclareAsync(status);
        }

        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(status => status.Groups.Count == 1);
        fleet.Name = "tils";
        await fleet.StartAsync(4);
        await fleet.SettlesAsync(status => status.Processes.Count == 4);
        Assert.False(await DeclaresAsync());

        await fleet.StopAsync(4);
        fleet.Options = (_, raft) => (raft.Replicas, raft.UnusedGroups) = (1, "tills-0");
        await fleet.StartAsync(4);

        Assert.True(await DeclaresAsync());
    }

    private static async Task DeployAsync(Fleet fleet, bool hasMail, params int[] numbers)
    {
        fleet.Group = hasMail ? (Mail, () => new Mailer()) : null;
        await fleet.StopAsync(numbers);
        await fleet.StartAsync(numbers);
        await Eventually.TrueAsync(() => fleet[1].All.Count > 3);
        await Eventually.GetAsync(
            () => fleet[1].Placement!.GetStatusAsync(),
            status => status.Planner is not null && status.Processes.All(process => process.MemoryBytes > 0));
    }

    private sealed class Sender([FromKeyedServices(Mail)] RaftGroup group, ConcurrentQueue<string> seen) : EffectService(group)
    {
        protected override Task DeliverAsync(Effect effect, CancellationToken cancellationToken)
        {
            seen.Enqueue($"sent {effect.Payload.Span[0]}");
            return Task.CompletedTask;
        }
    }

    private sealed class Leading([FromKeyedServices(Mail)] RaftGroup group, ConcurrentQueue<string> seen) : LeaderService(group)
    {
        protected override Task ExecuteAsLeaderAsync(Term term, CancellationToken cancellationToken)
        {
            seen.Enqueue($"leads {term}");
            return new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        }
    }

    private sealed class Mailer : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
        {
            context.Emit(command);
            context.Publish(Mail, command);
            return default;
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public void TakeSnapshot(IBufferWriter<byte> snapshot)
        {
        }

        public void Restore(ReadOnlySequence<byte> snapshot)
        {
        }
    }
}
