using System.Collections.Concurrent;
using Raft.Browser.Tests.Browser;
using Raft.ReplicatedActors;
using Raft.Testing.Services;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The views of a service with several groups.</summary>
[Collection(DashboardTestGroup.Name)]
[Trait(Lane.Name, Lane.Soak)]
public sealed class OverviewTests(Dashboard dashboard, ActorService service) : IClassFixture<ActorService>
{
    /// <summary>n2 has halted in one group, and n3 and n10 are down. A problem of n10 is none of n1.</summary>
    private const string Troubled = """
        { "defaultGroup": "a", "allGroups": true, "placement": false, "groups": [
          { "name": "a", "leaderId": "n1", "members": ["n1", "n2", "n3"], "commitIndex": 7, "problems": ["n3 does not answer."] },
          { "name": "b", "leaderId": null, "members": ["n1", "n2", "n10"], "commitIndex": 5,
            "problems": ["n2 is unavailable: its disk is full.", "n10 does not answer."] }
        ] }
        """;

    private Uri Page => new(service.Url, "raft/");

    [BrowserTheory]
    [InlineData(1280, 800)]
    [InlineData(390, 844)]
    public async Task The_first_screen_has_the_actors_and_the_health_of_all_groups_and_processes(int width, int height)
    {
        await using var page = await dashboard.OpenAsync(Page, new() { ViewportSize = new() { Width = width, Height = height } });

        await Expect(page.Views).ToHaveTextAsync(["Overview", "Actors", "Workflows", "Nodes", "Log"]);
        await Expect(page.Page.Locator("#summary")).ToHaveTextAsync("2 of 2 groups have a leader; 1 of 1 process is up.");
        foreach (var part in (string[])["#summary", "#kinds a", "#process-rows .role"])
            await Expect(page.Page.Locator(part)).ToBeInViewportAsync();
        await LookTests.HasNoViolationAsync(page.Page);
        Assert.True(await page.OverflowAsync() <= 0, "The page is too wide.");
    }

    [BrowserFact]
    public async Task The_overview_names_the_processes_that_are_down_and_the_groups_without_a_leader()
    {
        await using var page = await dashboard.LoadAsync(Page, options: null, context =>
            context.RouteAsync("**/api/groups", route => route.FulfillAsync(new() { Body = Troubled })));

        await Expect(page.Page.Locator("#summary .headline"))
            .ToHaveTextAsync("1 of 2 groups has a leader; 2 of 4 processes are up.");
        await Expect(page.Page.Locator("#summary li")).ToHaveTextAsync(
            ["n3 and n10 are down.", "b has no leader, so its writes wait.", "a serves without some of its nodes."]);
        await Expect(page.Page.Locator("#summary")).ToHaveAttributeAsync("data-look", "trouble");
        await Expect(page.Page.Locator("#process-rows .role")).ToHaveTextAsync(["up", "serves 1 of 2", "down", "down"]);
        await Expect(page.Page.Locator("#group-rows .role")).ToHaveTextAsync(["degraded", "no leader"]);
        await LookTests.HasNoViolationAsync(page.Page);
    }

    [BrowserTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_overview_shows_the_alarm_of_any_group(bool isPlaced)
    {
        var groups = $$"""
            { "defaultGroup": "a", "allGroups": true, "placement": false, "groups": [
              { "name": "a", "leaderId": "n1", "members": ["n1"], "commitIndex": 7, "problems": [], "alarms": [] },
              { "name": "b", "leaderId": "n1", "members": ["n1"], "commitIndex": 5, "problems": [], "alarms": ["It is <full>."],
                "placed": {{(isPlaced ? "true" : "false")}} }
            ], "backup": { "address": "/b", "ageSeconds": 95, "oldest": "2026-01-05T14:05:00Z", "problem": "It is <gone>." } }
            """;
        await using var page = await dashboard.LoadAsync(Page, options: null, context =>
            context.RouteAsync("**/api/groups", route => route.FulfillAsync(new() { Body = groups })));

        await Expect(page.Page.Locator("#summary li")).ToHaveTextAsync(["b: It is <full>."]);
        await Expect(page.Page.Locator("#backup.server-warning")).ToContainTextAsync("is 1 min 30 s old");
        await Expect(page.Page.Locator("#backup")).ToContainTextAsync("It is <gone>.");
        await Expect(page.Page.Locator("#summary")).ToHaveAttributeAsync("data-look", "trouble");
        await Expect(page.Page.Locator("#group-rows .role")).ToHaveTextAsync(isPlaced ? ["ok"] : ["ok", "alarm"]);
    }

    [BrowserFact]
    public async Task The_address_of_an_actor_opens_it_whatever_its_name_and_back_returns_to_the_former_one()
    {
        await service.Actors.Get<Account>("eu/a b#?%").AskAsync(new Deposit(5));
        await using var page = await dashboard.LoadAsync(new Uri($"{Page}#/actors/Account/ann"), options: null);
        var title = page.Page.Locator("#actor h3");
        await Expect(title).ToHaveTextAsync("Account ann");
        await Expect(page.Page.Locator("#actor h4")).ToHaveTextAsync(["State", "Reminders", "Last commands"]);

        await page.Page.Locator("#actor-list a", new() { HasText = "eu/" }).ClickAsync();
        await Expect(title).ToHaveTextAsync("Account eu/a b#?%");
        await page.Page.ReloadAsync();
        await Expect(page.Page.Locator("#actor-list [aria-current] .key-name")).ToHaveTextAsync("eu/a b#?%");
        await Expect(page.Page.Locator("#actor pre")).ToContainTextAsync("\"Balance\": 5");

        await page.Page.GoBackAsync();
        await Expect(title).ToHaveTextAsync("Account ann");
    }

    [BrowserFact]
    public async Task An_address_with_only_a_group_opens_its_nodes_and_the_log_links_that_of_the_others()
    {
        await using var page = await dashboard.OpenAsync(new Uri(Page, "?group=bank-1"));
        await Expect(page.CurrentView).ToHaveTextAsync("Nodes");
        await Expect(page.Page.Locator("#shown-group")).ToHaveTextAsync("Group bank-1");
        await page.GoToAsync("Log");
        await LookTests.HasNoViolationAsync(page.Page);

        await page.Page.Locator("#other-groups a", new() { HasText = "bank-0" }).ClickAsync();

        await Expect(page.Page.Locator("#shown-group")).ToHaveTextAsync("Group bank-0");
        await Expect(page.Entries.First).ToBeVisibleAsync();
    }

    [BrowserFact]
    public async Task A_page_for_one_group_has_its_nodes_in_the_overview_and_no_view_of_the_actors()
    {
        await using var page = await dashboard.OpenAsync(new Uri(service.Url, "group/"));

        await Expect(page.Views).ToHaveTextAsync(["Overview", "Log"]);
        await Expect(page.Leader).ToBeVisibleAsync();
        await Expect(page.Page.Locator("#group-rows th")).ToHaveTextAsync(["bank-0 (shown)", "bank-1"]);
    }

    [BrowserFact]
    public async Task A_view_that_was_left_sends_no_more_requests()
    {
        await using var page = await dashboard.OpenAsync(Page);
        await page.GoToAsync("Actors");
        await page.Page.Locator("#actor-list a").First.WaitForAsync();
        ConcurrentQueue<string> asked = [];
        page.Page.Request += (_, request) => asked.Enqueue(new Uri(request.Url).AbsolutePath);

        // Three requests for the kinds span more than the pause between two for the groups.
        for (var i = 0; i < 3; i++) await page.Page.WaitForRequestAsync("**/api/kinds");

        Assert.DoesNotContain(asked, path => path is "/raft/api/groups" or "/raft/api/log");
    }
}
