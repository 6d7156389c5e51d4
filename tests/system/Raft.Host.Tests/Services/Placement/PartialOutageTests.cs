using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Membership;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Raft.ReplicatedActors.Slots;
using Xunit;

namespace Raft.Host.Tests.Services.Placement;

/// <summary>No probe and no command makes an outage of a service with placement worse.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class PartialOutageTests
{
    [Fact]
    public async Task While_a_group_is_down_processes_become_ready_and_every_status_names_it()
    {
        await using var fleet = new Fleet
        {
            Options = (_, raft) => (raft.Replicas, raft.HibernateAfter) = (1, TimeSpan.FromSeconds(1)),
            Tills = tills => (tills.Groups, tills.MaxGroups) = (3, 3),
        };
        await fleet.StartAsync(1, 2, 3);
        var placed = await fleet.SettlesAsync(status => status.Processes.Count(process => process.Replicas == 1) == 3);
        var down = placed.Groups.Single(group => group.Leader == new NodeId("n3")).Name;

        await fleet.StopAsync();
        await fleet.StartAsync(1, 2);

        foreach (var process in new[] { 1, 2 }) Assert.Contains($"Group {down}: ", await WhenReadyAsync(fleet, process));
        var slots = fleet.ServicesOf(1).GetRequiredService<ActorSlots>();
        await Eventually.GetAsync(() => slots.GetStatusAsync(), status => status.SilentGroups.SequenceEqual([down]));
        string[] commands = ["kinds", "groups", "placement", "doctor"];
        Assert.All(await Task.WhenAll(commands.Select(line => RunAsync(fleet, line))), run => Assert.Contains(down, run.Output));
        Assert.All(
            await Task.WhenAll(RunAsync(fleet, "kinds Till"), RunAsync(fleet, "messages")),
            run => Assert.Contains($"incomplete: there is no response from {down}.", run.EndedWith(ExitCode.NotNow).Error));
    }

    [Theory]
    [InlineData(true, 4)]
    [InlineData(false, 3)]
    public async Task The_methods_name_a_process_that_is_down_until_it_is_no_member(bool hasPlacement, int last)
    {
        await using var fleet = new Fleet { Options = (_, raft) => raft.Placement = hasPlacement };
        await fleet.StartAsync([.. Enumerable.Range(1, last)]);
        if (hasPlacement) await fleet.SettlesAsync(status => status.Processes.Count == last);
        Task<CommandRun> MethodsAsync(Func<CommandRun, bool> until) =>
            Eventually.GetAsync(() => RunAsync(fleet, "kinds --methods"), until);
        await MethodsAsync(run => run.Error.Length == 0);

        await fleet.StopAsync(last);

        var lacking = await MethodsAsync(run => run.Error.Contains($"lacks the runs of n{last}.", StringComparison.Ordinal));
        Assert.Contains($"n{last} did not answer, so its runs are missing.", lacking.EndedWith(ExitCode.NotNow).Output);
        if (hasPlacement) return;
        await fleet[1].ChangeMembersAsync(MembersChange.Remove(new($"n{last}")));
        Assert.DoesNotContain($"n{last}", (await MethodsAsync(run => run.Error.Length == 0)).Output);
    }

    [Fact]
    public async Task Simultaneous_drains_leave_enough_processes_and_nobody_changes_members_by_hand()
    {
        await using var fleet = new Fleet { Tills = tills => tills.MaxGroups = 2 };
        await fleet.StartAsync(1, 2, 3, 4);
        await fleet.SettlesAsync(status => status.Processes.Count(process => process.Replicas > 0) == 4);

        foreach (var line in new[] { "members add n5 --group system", "members remove n2 --group tills-0 --force" })
            Assert.Contains(MembersPolicy.LeftToPlanner, (await RunAsync(fleet, line)).EndedWith(ExitCode.Failed).Error);
        var failures = await Task.WhenAll(Enumerable.Range(1, 4).Select(
            process => Record.ExceptionAsync(() => fleet[process].Placement!.DrainAsync(new NodeId($"n{process}")))));

        Assert.Single(failures, failure => failure is null);
        Assert.Equal(3, failures.Count(failure => failure is MembersRefusedException { Refusal: MembersRefusal.Invalid }));
    }

    [Fact]
    public async Task A_change_of_the_members_of_all_groups_adds_and_drains_processes()
    {
        await using var fleet = new Fleet { Tills = tills => tills.MaxGroups = 2 };
        async Task<string> DrainedAsync() => string.Concat((await fleet[1].Placement!.GetStatusAsync()).Processes
            .Where(process => process.State == ProcessState.Drained).Select(process => process.Node));
        await fleet.StartAsync(1, 2, 3);
        await fleet.SettlesAsync(_ => true);
        foreach (var line in new[] { "remove n3", "remove n9", "replace n9 n4", "add n4 --learner", "add n4 --no-wait" })
            (await RunAsync(fleet, $"members {line}")).EndedWith(ExitCode.Failed);

        var replacing = RunAsync(fleet, "members replace n3 n4");
        await fleet.StartAsync(4);

        Assert.Contains("n3 is drained", (await replacing).EndedWith(0).Output);
        Assert.Equal("n3", await DrainedAsync());
        Assert.Contains("n3 has no vote here. The planner", (await RunAsync(fleet, "members --group system")).Output);
        Assert.Equal(["system"], await fleet[1].ChangeMembersAsync(MembersChange.Replace(new("n4"), by: new("n3"))));
        Assert.Equal("n4", await DrainedAsync());
        Assert.Empty(await fleet[1].ChangeMembersAsync(MembersChange.Remove(new("n4"))));
        (await RunAsync(fleet, "members add n4")).EndedWith(0);
        Assert.Empty(await DrainedAsync());
    }

    [Fact]
    public async Task Without_placement_a_process_with_created_groups_is_ready_after_a_full_restart()
    {
        await using var fleet = new Fleet { CreatesGroups = true, Options = (_, raft) => raft.Placement = false };
        await fleet.StartAsync(1, 2, 3);
        await WhenReadyAsync(fleet, 1);
        await fleet[1].CreateAsync("tenant", "store");

        await fleet.StopAsync();
        await fleet.StartAsync(1, 2);

        await WhenReadyAsync(fleet, 1);
        Assert.Contains(fleet[1].All, group => group.Name == "tenant");
    }

    private static Task<CommandRun> RunAsync(Fleet fleet, string line) =>
        CommandLine.RunAsync([], [.. line.Split(' '), "--node", $"{fleet.UrlOf(1)}/raft"]);

    private static async Task<string> WhenReadyAsync(Fleet fleet, int process)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.DefaultRequestHeaders.Authorization = new("Bearer", Fleet.Token);
        async Task<(HttpStatusCode Status, string Body)> AskAsync()
        {
            using var answer = await http.GetAsync($"{fleet.UrlOf(process)}/health/ready");
            return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
        }

        return (await Eventually.GetAsync(AskAsync, answer => answer.Status == HttpStatusCode.OK)).Body;
    }
}
