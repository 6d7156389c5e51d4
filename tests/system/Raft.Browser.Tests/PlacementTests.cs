using Raft.Browser.Tests.Browser;
using Raft.Browser.Tests.Cluster;
using Raft.ReplicatedActors;
using Raft.Testing.Services;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The page of a service with placement.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class PlacementTests(Dashboard dashboard)
{
    private const string Zone = "<img src=x onerror=alert(1)>";

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_process_is_drained_on_its_own_page_which_goes_on_showing_groups_and_actors()
    {
        await using var service = new PlacedService(Zone);
        await service.StartAsync();
        await service.Actors.Get<Account>("ann").AskAsync(new Deposit(5));
        await using var page = await dashboard.OpenAsync(service.Url);

        // The log of a replica may be asked for at the moment when it moves.
        page.Expected = "Failed to load resource";
        var own = page.Page.Locator("#processes [data-process=n1]");
        await Expect(page.Page.Locator("#processes .role")).ToHaveTextAsync(["up", "up", "up", "up"]);
        await Expect(page.Page.Locator("#processes [data-process=n4]")).ToContainTextAsync(Zone);
        await Expect(page.Page.Locator("#placed-groups th")).ToHaveCountAsync(2);
        await Expect(page.Page.Locator("#group-rows th")).ToHaveTextAsync(["system"]);
        await Expect(page.Page.Locator("#summary")).ToHaveTextAsync("3 of 3 groups have a leader; 4 of 4 processes are up.");
        await page.GoToAsync("Nodes");
        await page.Leader.WaitForAsync();
        await Expect(page.Page.Locator("#nodes [data-action=remove]:visible")).ToHaveCountAsync(0);
        await page.GoToAsync("Overview");

        await page.Button("Drain n1 …").ClickAsync();
        await page.Button("Drain n1").ClickAsync();
        await Expect(own.Locator(".role")).ToHaveTextAsync("drained");
        await Expect(page.Page.Locator("#placed-groups .voters")).ToHaveTextAsync(["n2, n3, n4", "n2, n3, n4"]);
        await page.Page.ClickAsync("#placement summary");
        await Expect(page.Page.Locator("#plan-notes")).ToContainTextAsync("No move is planned");
        await ShowsTheOtherViewsAsync(page);
        await LookTests.HasNoViolationAsync(page.Page);
        await page.Page.SelectOptionAsync("#placed-on", "n1");
        await Expect(page.Page.Locator("#placed-count")).ToHaveTextAsync("0 of 2 groups");

        await page.Button("Undo the drain of n1 …").ClickAsync();
        await page.Button("Undo the drain").ClickAsync();
        await Expect(own.Locator(".role")).ToHaveTextAsync("up");
        await Expect(page.Page.Locator("#placed-count")).ToHaveTextAsync("1 of 2 groups");
        await page.ResizeAsync(360);
    }

    private static async Task ShowsTheOtherViewsAsync(DashboardPage page)
    {
        await page.GoToAsync("Nodes");
        await Expect(page.Page.Locator("#nodes .node h3")).ToHaveTextAsync(["n2", "n3", "n4"]);
        await Expect(page.Page.Locator("#headline")).ToContainTextAsync("3 of 3 nodes take part");
        await LookTests.HasNoViolationAsync(page.Page);
        await page.GoToAsync("Log");
        await Expect(page.Entries.First).ToBeVisibleAsync();
        await page.GoToAsync("Actors");
        await page.Page.Locator("#actor-list a", new() { HasText = "ann" }).ClickAsync();
        await Expect(page.Page.Locator("#actor pre")).ToContainTextAsync("\"Balance\": 5");
        await LookTests.HasNoViolationAsync(page.Page);
        await page.GoToAsync("Overview");
    }
}
