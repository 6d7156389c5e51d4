using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Raft.Testing.Services;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The search by an index, and the status of indexes and projections.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class IndexSearchTests(Dashboard dashboard, OrderService service) : IClassFixture<OrderService>
{
    private const string Hostile = "<img src=x onerror=alert(1)>";

    [BrowserFact]
    public async Task Actors_are_found_by_an_index_page_by_page_and_their_states_are_text()
    {
        await Task.WhenAll(Enumerable.Range(1, 60).Select(i => service.PlaceAsync($"o-{i}", Hostile, i, "a", "b")));
        await using var page = await dashboard.OpenAsync(new Uri(service.Url, "raft/"));
        await page.Page.Locator("#kinds a", new() { HasText = "Order" }).ClickAsync();
        var found = page.Page.Locator("#actor-list a");

        await page.Page.SelectOptionAsync("#actor-index", "Total");
        await page.Page.SelectOptionAsync("#conditions select", "above");
        await page.Page.FillAsync("#conditions input", "5");
        await page.Page.SelectOptionAsync("#index-order", "descending");
        await Expect(found.First).ToHaveTextAsync($$"""o-60{"Total":60,"Customer":"{{Hostile}}","Notes":2 elements}""");
        await found.First.ClickAsync();
        await Expect(page.Page.Locator("#actor pre")).ToContainTextAsync("\"$count\": 2");
        await page.Page.ClickAsync("#more-actors");
        await Expect(found).ToHaveCountAsync(55);
        await page.Page.ReloadAsync();
        await Expect(found).ToHaveCountAsync(55);
        await Expect(page.Page.Locator("#conditions input").First).ToHaveValueAsync("5");

        page.Expected = "status of 400";
        await page.Page.FillAsync("#conditions input", "five");
        await page.Button("Search").ClickAsync();
        await Expect(page.Page.Locator("#no-actors")).ToContainTextAsync("needs a number");
        await Expect(found).ToHaveCountAsync(0);
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_search_by_a_tuple_waits_for_its_index_and_fits_a_phone()
    {
        await service.PlaceAsync("nobody", customer: null, 1);
        await using var page = await dashboard.OpenAsync(
            new Uri(service.Url, "raft/"), new() { ViewportSize = new() { Width = 375, Height = 800 } });
        await page.Page.RouteAsync("**/api/kinds", async route =>
        {
            var kinds = await (await route.FetchAsync()).TextAsync();
            var building = kinds.Replace("\"complete\":true", "\"complete\":false", StringComparison.Ordinal);
            await route.FulfillAsync(new() { Body = building });
        });
        await page.Page.Locator("#kinds a", new() { HasText = "Order" }).ClickAsync();
        await Expect(page.Page.Locator("#derived")).ToContainTextAsync("being built");
        await Expect(page.Page.Locator("#derived")).ToContainTextAsync("The <b>table</b> is gone.");

        await page.Page.SelectOptionAsync("#actor-index", "OfCustomer");
        await page.Page.SelectOptionAsync("#conditions select", "isNull");
        await page.Page.GetByLabel("Value of Total").First.FillAsync("1");
        await page.Button("Search").ClickAsync();
        await Expect(page.Page.Locator("#no-actors")).ToContainTextAsync("is being built");
        await page.Page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.Wait });

        await Expect(page.Page.Locator("#actor-list .key-name")).ToHaveTextAsync("nobody");
        Assert.True(await page.OverflowAsync() <= 0);
        await LookTests.HasNoViolationAsync(page.Page);
    }
}
