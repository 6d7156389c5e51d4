using System.Text.RegularExpressions;
using Raft.Browser.Tests.Browser;
using Raft.Browser.Tests.Cluster;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The panel of faults.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class FaultTests(Dashboard dashboard) : IAsyncLifetime
{
    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => dashboard.HealAsync();

    [BrowserFact]
    public async Task After_the_leader_crashes_another_node_leads_and_the_crashed_one_can_return()
    {
        var leader = await dashboard.Cluster.LeaderAsync();
        await using var page = await dashboard.OpenViewAsync("Faults");

        // Requests of the page that the leader was just processing get no answer.
        page.Expected = "50";

        await page.StartAsync("Crash the leader");

        await Expect(page.Card(leader)).ToContainTextAsync("crashed");
        await Expect(page.Page.Locator($".node.is-leader:not([data-node=\"{leader}\"])")).ToBeVisibleAsync();
        await Expect(page.Page.Locator("#headline")).ToContainTextAsync("2 of 3 nodes take part");
        await Expect(page.Page.Locator(".event.is-leader").First).ToHaveTextAsync(
            new Regex(@"^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3} UTC[-+:\d]*n\d term \d+: \w+ → leader \(2 of 3 votes\)$"));

        await page.Button("Restart the node").ClickAsync();
        await Expect(page.Card(leader)).ToContainTextAsync("follower");
        await Expect(page.Page.Locator("#headline")).ToContainTextAsync("3 of 3 nodes take part");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Without_a_majority_the_page_says_why_writes_wait()
    {
        await using var page = await dashboard.OpenViewAsync("Faults");
        page.Expected = "503";

        await page.Button("Pause n1").ClickAsync();
        await page.Button("Crash n2").ClickAsync();

        await Expect(page.Page.Locator("#headline")).ToHaveTextAsync("Only 1 of 3 nodes is up, and 2 are needed.");
        await Expect(page.Card("n1")).ToContainTextAsync("paused");
        await Expect(page.Card("n3")).ToContainTextAsync("keeps asking for votes");
        await Expect(page.Page.Locator("#remarks")).ToContainTextAsync("n3 keeps asking for votes without success.");
        await page.Button("Heal everything").ClickAsync();
        await Expect(page.Leader).ToBeVisibleAsync();
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task An_entry_that_only_an_isolated_leader_has_differs_from_the_others_until_it_is_replaced()
    {
        await using var page = await dashboard.OpenViewAsync("Faults");
        page.Expected = "50";
        await page.Entries.First.WaitForAsync();

        await page.StartAsync("Replace an uncommitted entry");
        await Expect(page.Page.Locator("#log-grid td.differs").First).ToBeVisibleAsync();

        await page.Button("Heal the links").ClickAsync();
        await Expect(page.Page.Locator("#log-grid td.differs")).ToHaveCountAsync(0);
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_node_that_the_leader_does_not_hear_is_not_counted()
    {
        var leader = await dashboard.Cluster.LeaderAsync();
        var follower = await dashboard.Cluster.FollowerAsync();
        await using var page = await dashboard.OpenViewAsync("Faults");

        await dashboard.Cluster.CutAsync(leader, follower);

        await Expect(page.Page.Locator("#headline")).ToContainTextAsync("2 of 3 nodes take part");
        await Expect(page.Page.Locator("#story")).ToHaveAttributeAsync("data-look", "waiting");
        await Expect(page.Card(follower)).ToContainTextAsync("cut off");
        await Expect(page.Card(follower)).ToContainTextAsync($"The leader, {leader}, can't reach it.");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task An_experiment_ends_although_its_node_was_restarted_by_hand()
    {
        var leader = await dashboard.Cluster.LeaderAsync();
        await using var page = await dashboard.OpenViewAsync("Faults");
        page.Expected = "50";
        await page.StartAsync("Crash the leader");
        await page.Button($"Restart {leader}").ClickAsync();
        await Expect(page.Page.Locator("#fault-answer")).ToHaveTextAsync($"Restart {leader}: done.");

        await page.Button("Restart the node").ClickAsync();

        await Expect(page.Page.Locator("#experiment-told")).ToContainTextAsync("was elected in term");
        await Expect(page.Page.Locator("#obstacle")).ToHaveTextAsync("Part 1 of 2");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_page_of_a_removed_node_transfers_the_leadership_and_no_experiment_picks_that_node()
    {
        await using var cluster = new DevCluster(nodes: 4);
        await cluster.StartAsync();
        await cluster.TransferAsync("n2");
        await cluster.RemoveAsync("n1");
        await using var own = await dashboard.OpenAsync(cluster);
        own.Expected = "50";
        await Expect(own.Card("n1")).ToContainTextAsync("removed");

        await own.Button("Make n3 leader …").ClickAsync();
        await own.Button("Make n3 lead").ClickAsync();
        await Expect(own.Page.Locator("#action-answer")).ToContainTextAsync("transferred leadership to n3");
        await own.GoToAsync("Faults");
        await own.Page.SelectOptionAsync("#experiment", "Lose the majority");
        await Expect(own.Page.Locator("#obstacle")).ToContainTextAsync("n1 has no vote.");

        await using var other = await dashboard.OpenAsync(cluster.Urls[2]);
        other.Expected = "50";
        await other.GoToAsync("Faults");
        await other.StartAsync("A crashed follower catches up");
        await Expect(other.Page.Locator("#experiment-told")).ToContainTextAsync(new Regex("^n[24] lacks ten entries"));
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_link_is_cut_and_healed()
    {
        await using var page = await dashboard.OpenViewAsync("Faults");

        await page.Button("linked: n1 and n2").ClickAsync();
        await page.Button("cut: n1 and n2").ClickAsync();

        await Expect(page.Button("linked: n1 and n2")).ToBeVisibleAsync();
    }
}
