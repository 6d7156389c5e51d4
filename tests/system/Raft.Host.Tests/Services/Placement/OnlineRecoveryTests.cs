using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Slots;
using Xunit;

namespace Raft.Host.Tests.Services.Placement;

public sealed class OnlineRecoveryTests
{
    private const long IndexFloor = 5_000_000_000_000_000;

    private static readonly int[] All = [1, 2, 3, 4, 5];
    private static readonly string[] Floors = ["--index-floor", $"{IndexFloor}", "--term-floor", "7"];

    [Theory]
    [InlineData("--lost n4 --members n1", "either --lost or --members")]
    [InlineData("--node 127.0.0.1:1", "--node needs --lost")]
    public async Task The_options_of_a_service_and_of_a_folder_are_not_mixed(string options, string why) => Assert.Contains(
        why, await CommandLine.ExpectAsync(ExitCode.BadUsage, ["recover", .. options.Split(' ')]), StringComparison.Ordinal);

    [Theory, Trait(Lane.Name, Lane.Soak)]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task All_actors_answer_after_two_of_five_processes_are_lost(bool losesSystem, bool returnEmpty)
    {
        await using var fleet = new Fleet
        {
            Tills = tills => (tills.Groups, tills.MaxGroups) = (4, 4),
            HasTls = returnEmpty,
            SignsLog = returnEmpty,
        };
        var status = await StartAsync(fleet);
        int[] system = [.. status.Processes.Where(process => process.IsSystemVoter).Select(process => NumberOf(process.Node))];
        var lost = status.Groups.SelectMany(g => g.Voters.Select(kept => g.Voters.Except([kept]).Select(NumberOf).ToArray()))
            .First(pair => pair.All(system.Contains) == losesSystem);
        int[] left = [.. All.Except(lost)];
        Assert.Contains("but it answers", await RecoverAsync(fleet, left[2], lost, ExitCode.Failed), StringComparison.Ordinal);
        var till = fleet.ActorsOf(left[2]).Get<Till>("0");
        await fleet.StopAsync(lost);

        var plan = await RecoverAsync(fleet, left[2], lost);

        Assert.Equal(losesSystem, plan.Contains("system", StringComparison.Ordinal));
        foreach (var number in left) await HaveAsync(fleet, number, coins: 1);
        var broken = status.Groups.First(group => !lost.Except(group.Voters.Select(NumberOf)).Any());
        var leader = await fleet[left[2]].Reach(losesSystem ? "system" : broken.Name).GetMembersAsync(TimeSpan.FromMinutes(1));
        Assert.True(leader.CommitIndex.Value > IndexFloor);
        await PayAsync(fleet, left[0]);
        await fleet.SettlesAsync(now => now.Processes.Count == 3);
        Assert.Contains("Every group has a majority", await RecoverAsync(fleet, left[0], lost), StringComparison.Ordinal);
        foreach (var number in returnEmpty ? lost : []) Directory.Delete(fleet.FolderOf(number), recursive: true);
        await fleet.StartAsync(lost);
        await fleet.SettlesAsync(IsBalanced);
        foreach (var number in All) await HaveAsync(fleet, number, coins: 2);
        await till.AskAsync(new Pass(40));
        await Eventually.TrueAsync(async () => await till.AskAsync(new CountCoins()) == 3);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_survivor_that_has_missed_a_split_gives_its_slots_away_again()
    {
        // A group's first split needs all its members, so the service makes one before a process stops.
        await using var fleet =
            new Fleet { Groups = 1, Tills = tills => (tills.MaxGroups, tills.SplitAfter) = (2, TimeSpan.Zero) };
        await StartAsync(fleet);
        await Eventually.TrueAsync(async () =>
            await fleet.ServicesOf(1).GetRequiredService<ActorSlots>().GetStatusAsync() is { Groups.Count: 2, IsSpread: true });
        int[] voters = [.. (await fleet.SettlesAsync(IsBalanced)).Groups[0].Voters.Select(NumberOf)];
        var other = All.Except(voters).First();
        var slots = fleet.ServicesOf(other).GetRequiredService<ActorSlots>();
        await fleet.StopAsync(voters[0]);
        await slots.SplitAsync(3).WaitAsync(TimeSpan.FromMinutes(2));
        var shares = (await slots.GetStatusAsync()).Groups;
        await fleet.StopAsync(voters[1..]);
        await fleet.StartAsync(voters[0]);
        await Eventually.TrueAsync(async () => await Record.ExceptionAsync(
            () => fleet[other].Placement!.PlanRecoveryAsync([.. voters[1..].Select(n => new NodeId($"n{n}"))])) is null);

        await RecoverAsync(fleet, other, voters[1..]);

        // A command with a key goes to the first owner of its slot, which has yet to learn that it has given the slot away.
        await EachAsync(name => fleet.ActorsOf(voters[0]).Get<Till>(name).AskAsync(new Pass(0), new IdempotencyKey(name)));
        await Eventually.TrueAsync(async () => (await slots.GetStatusAsync()).Groups.SequenceEqual(shares));
        await HaveAsync(fleet, other, coins: 2);
    }

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task A_client_outside_the_service_and_its_watch_outlast_the_loss_of_all_voters_of_the_system_group()
    {
        await using var fleet = new Fleet
        {
            CreatesGroups = true,
            Tills = tills => (tills.MaxGroups, tills.Raft) = (2, tills.Raft + (raft => raft.Replicas = 5)),
        };
        await StartAsync(fleet);
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddReplicatedActors().AddAkka("fleet", akka => akka.AddHocon(Shop.Quiet, HoconAddMode.Prepend)
            .WithReplicatedActorsClient("tills", client => client.Contacts = [fleet.MemberOf(4), fleet.MemberOf(5)]));
        using var outside = builder.Build();
        await outside.StartAsync();
        var till = outside.Services.GetRequiredService<IActorClient>().Get<Till>("0");
        Assert.Equal(2, await till.AskAsync(new Pass(0)));
        var labels = till.WatchAsync<Label>(await till.WatchAsync<Label>().GetStartAsync()).GetAsyncEnumerator();
        var next = labels.MoveNextAsync().AsTask();
        await fleet.StopAsync(1, 2, 3);

        var plan = await fleet[5].Placement!.PlanRecoveryAsync([new("n1"), new("n2"), new("n3")]);
        await fleet[5].Placement!.RecoverAsync(plan);

        Assert.Equal(["system", "tills-0", "tills-1"], plan.Groups.Select(group => group.Group));
        await fleet.ActorsOf(4).Get<Till>("0").TellAsync(new Label("after"));
        Assert.True(await next.WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Equal("after", labels.Current.Event.Text);
        await labels.DisposeAsync();
        Assert.Equal(3, await till.AskAsync(new Pass(0)));
        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(now => IsBalanced(now) && now.Processes.Skip(3).Any(process => process.IsSystemVoter));
        Assert.Equal(3, await fleet.ActorsOf(1).Get<Till>("0").AskAsync(new CountCoins()));
        await outside.StopAsync();
    }

    private static int NumberOf(NodeId node) => node.Value[1] - '0';

    private static bool IsBalanced(PlacementStatus status) => status.Processes.Count == All.Length
        && status.Processes.Max(process => process.Replicas) - status.Processes.Min(process => process.Replicas) <= 1;

    private static async Task<PlacementStatus> StartAsync(Fleet fleet)
    {
        await fleet.StartAsync(All);
        await PayAsync(fleet, 1);
        foreach (var number in All) await HaveAsync(fleet, number, coins: 1);
        return await fleet.SettlesAsync(IsBalanced);
    }

    private static Task<string> RecoverAsync(Fleet fleet, int through, int[] lost, int exitCode = ExitCode.Done) =>
        CommandLine.ExpectAsync(
            exitCode,
            ["recover", "--yes", "--node", $"{fleet.UrlOf(through)}/raft", "--lost", $"n{lost[0]},n{lost[1]}", .. Floors]);

    private static Task<int[]> EachAsync(Func<string, Task<int>> call) =>
        Task.WhenAll(Enumerable.Range(0, 40).Select(till => call($"{till}")));

    private static Task<int[]> PayAsync(Fleet fleet, int through) =>
        EachAsync(name => fleet.ActorsOf(through).Get<Till>(name).AskAsync(new Pass(0)));

    private static async Task HaveAsync(Fleet fleet, int through, int coins) => Assert.Equal(
        [coins], (await EachAsync(name => fleet.ActorsOf(through).Get<Till>(name).AskAsync(new CountCoins()))).Distinct());
}
