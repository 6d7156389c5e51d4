using System.Text.RegularExpressions;
using Raft.Browser.Tests.Browser;
using Raft.Browser.Tests.Cluster;
using Raft.ReplicatedActors;
using Raft.Testing.Services;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>What is shown is current, or marked.</summary>
[Collection(DashboardTestGroup.Name)]
[Trait(Lane.Name, Lane.Soak)]
public sealed class FreshnessTests(Dashboard dashboard, ActorService service) : IClassFixture<ActorService>, IAsyncLifetime
{
    /// <summary>Reports n2 as the leader, which the page's own node follows while <c>follows</c> is set.</summary>
    private const string TwoNodes = """
        window.follows = true;
        const node = (nodeId, role, leaderId) => ({ nodeId, address: "", reachable: true, status: {
          nodeId, role, leaderId, clusterId: "c", term: 2, commitIndex: 0, lastLogIndex: 0, lastApplied: 0, followers: [],
          members: [{ nodeId: "n1" }, { nodeId: "n2" }],
        } });
        const report = () => JSON.stringify({
          seenFrom: "n1", history: [], events: [],
          nodes: [node("n1", "follower", window.follows ? "n2" : null), node("n2", "leader", "n2")],
        });
        const fetchOther = window.fetch;
        window.fetch = async (url, options) => !url.endsWith("/events") ? fetchOther(url, options) : new Response(
          new ReadableStream({
            start: stream => setInterval(() => stream.enqueue(`event: cluster\ndata: ${report()}\n\n`), 200),
          }).pipeThrough(new TextEncoderStream()));
        """;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => dashboard.HealAsync();

    [BrowserFact]
    public async Task Keys_are_marked_while_there_is_no_leader()
    {
        await using var page = await dashboard.OpenViewAsync("Keys");
        page.Expected = "50";
        await IsLiveAsync(page);

        await dashboard.Cluster.PauseAsync("n2");
        await dashboard.Cluster.PauseAsync("n3");
        await IsMarkedAsync(page, "#store", "");
        await LookTests.HasNoViolationAsync(page.Page);

        await dashboard.Cluster.HealAsync();
        await IsLiveAsync(page);
    }

    [BrowserFact]
    public async Task An_actor_is_marked_while_the_node_that_shows_it_does_not_follow_the_leader()
    {
        await using var page = await dashboard.LoadAsync(
            new Uri(service.Url, "raft/#/actors/Account/ann"), options: null, context => context.AddInitScriptAsync(TwoNodes));
        await Expect(page.Page.Locator("#actor pre")).ToContainTextAsync("Balance");
        await IsLiveAsync(page);

        await page.Page.EvaluateAsync("window.follows = false");
        await IsMarkedAsync(page, "#actors", "n1 did not follow the leader");

        await page.Page.EvaluateAsync("window.follows = true");
        await IsLiveAsync(page);
    }

    [BrowserFact]
    public async Task A_panel_whose_read_has_failed_is_marked_until_it_is_read_again()
    {
        await using var page = await dashboard.OpenViewAsync("Keys");
        page.Expected = "503";
        var list = new Regex(@"/api/kv\?");
        await page.Page.RouteAsync(list, route => route.FulfillAsync(new() { Status = 503 }));

        await dashboard.Cluster.PutAsync("fresh/a", [1]);
        await IsMarkedAsync(page, "#store", "a read failed");

        await page.Page.UnrouteAsync(list);
        await IsLiveAsync(page);
    }

    [BrowserFact]
    public async Task The_editor_says_that_its_key_has_expired_although_the_list_does_not_have_that_key()
    {
        await using var page = await dashboard.OpenViewAsync("Keys");
        await page.Page.FillAsync("#prefix", "elsewhere/");
        await page.Page.FillAsync("#key", "fleeting");
        await page.Page.SelectOptionAsync("#expiry", "ttl");
        await page.Page.FillAsync("#expiry-value", "1s");

        await page.Button("Create").ClickAsync();

        await Expect(page.Page.Locator("#conflict-text")).ToContainTextAsync("This key no longer exists");
        await page.Button("Close it").ClickAsync();
        await Expect(page.Page.Locator("#key")).ToBeEmptyAsync();
    }

    [BrowserFact]
    public async Task A_snapshot_ends_with_its_result()
    {
        await using var page = await dashboard.OpenAsync();

        await page.Button("Snapshot of n2 …").ClickAsync();
        await page.Button("Take snapshot").ClickAsync();

        await Expect(page.Page.Locator("#action-answer")).ToHaveTextAsync(new Regex(@"^n2 took a snapshot .* index [\d,]+\.$"));
    }

    [BrowserFact]
    public async Task An_experiment_that_is_healed_before_a_countdown_ends_reports_no_election()
    {
        var leader = await dashboard.Cluster.LeaderAsync();
        await using var page = await dashboard.OpenViewAsync("Faults");
        await page.Button("Stop").ClickAsync();
        await Expect(page.Page.Locator("#pace")).ToContainTextAsync("Time stands still");

        await page.StartAsync("Cut the leader off");
        await page.Button("Heal the links").ClickAsync();

        await Expect(page.Page.Locator("#experiment-told")).ToContainTextAsync($"There was no election: {leader} still leads");
    }

    [BrowserFact]
    public async Task A_process_that_was_drained_and_stopped_does_not_count_as_up_nor_as_missing()
    {
        await using var placed = new PlacedService("zone");
        await placed.StartAsync();
        await placed.Actors.Get<Account>("ann").AskAsync(new Deposit(5));
        await using var page = await dashboard.OpenAsync(placed.Url);
        page.Expected = "Failed to load resource";
        var state = page.Page.Locator("#processes [data-process=n3] .role");
        await page.Button("Drain n3 …").ClickAsync();
        await page.Button("Drain n3").ClickAsync();
        await Expect(state).ToHaveTextAsync("drained");

        await placed.StopAsync("n3");

        await Expect(state).ToHaveTextAsync("drained, stopped");
        await Expect(page.Page.Locator("#summary")).ToContainTextAsync("3 of 4 processes are up.");
        await Expect(page.Page.Locator("#group-rows .voters")).ToHaveTextAsync("n1, n2, n4");
        await Expect(page.Page.Locator("#group-rows .reason")).ToHaveTextAsync("n3 does not answer.");
        await Expect(page.Page.Locator("#group-rows .role")).ToHaveTextAsync("ok");
        await Expect(page.Page.Locator("#summary .remarks")).ToHaveTextAsync("n3 is drained and stopped.");
    }

    [BrowserFact]
    public async Task The_plots_of_a_service_without_Akka_Cluster_show_its_writes()
    {
        await using var page = await dashboard.LoadAsync(new Uri(service.Url, "raft/#/log"), options: null);
        var (caption, number) = (page.Page.Locator("#latency-caption"), 0);

        await Eventually.TrueAsync(async () =>
        {
            await service.Actors.Get<Account>($"saver {number++ % 10}").AskAsync(new Deposit(1));
            return (await caption.InnerTextAsync()).EndsWith(" ms now", StringComparison.Ordinal);
        });

        await Expect(page.Page.Locator("#writes-plot .writes")).ToHaveAttributeAsync("d", new Regex("^M"));
    }

    private static async Task IsLiveAsync(DashboardPage page)
    {
        await Expect(page.Page.Locator("#connection")).ToHaveTextAsync("Live");
        await Expect(page.Page.Locator("[data-outdated]:visible")).ToHaveCountAsync(0);
    }

    private static async Task IsMarkedAsync(DashboardPage page, string panel, string why)
    {
        await Expect(page.Page.Locator(panel))
            .ToHaveAttributeAsync("data-outdated", new Regex($@"^May be out of date since \d\d:\d\d:\d\d, when {why}"));
        await Expect(page.Page.Locator("#connection")).ToHaveTextAsync("Partly out of date");
    }
}
