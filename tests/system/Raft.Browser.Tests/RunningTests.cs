using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Raft.ReplicatedActors;
using Raft.Testing.Services;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>What actors are running, and what has failed.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class RunningTests(Dashboard dashboard, CheckoutService service) : IClassFixture<CheckoutService>
{
    private const string Hostile = "<img src=x onerror=alert(1)>";

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_overview_warns_of_a_stuck_actor_whose_page_leads_to_the_cause()
    {
        await using var page = await dashboard.OpenAsync(new Uri(service.Url, "raft/"));
        await using var ofGroup = await dashboard.OpenAsync(new Uri(service.Url, "ops/"));
        var release = await service.JamAsync("checkout", Hostile);

        foreach (var story in (ILocator[])[page.Page.Locator("#summary"), ofGroup.Page.Locator("#story")])
        {
            await Expect(story).ToContainTextAsync($"Till {Hostile} has been in Charge");
            await Expect(story).ToHaveAttributeAsync("data-look", "waiting");
        }

        await page.Page.Locator("#running-rows a", new() { HasText = "Till checkout" }).ClickAsync();
        await Expect(page.Page.Locator("#actor-running tr")).ToContainTextAsync([$"a call ofTill {Hostile}2", "its own code"]);
        Assert.Equal(0, await page.Page.Locator("main img").CountAsync());
        await LookTests.HasNoViolationAsync(page.Page);
        await page.ResizeAsync(390);
        await page.Page.Locator("#actor-running a").Last.ClickAsync();
        await Expect(page.Page.Locator("#actor h3")).ToHaveTextAsync($"Till {Hostile}");

        await release();
        await page.GoToAsync("Overview");
        await Expect(page.Page.Locator("#running-about")).ToHaveTextAsync("No command is running.");
        await Expect(page.Page.Locator("#summary")).ToHaveAttributeAsync("data-look", "well");
    }

    [BrowserFact]
    public async Task The_worst_method_leads_to_the_actor_with_its_exception_and_its_failed_message()
    {
        await service.Actors.Get<Till>("front").TellAsync(new BreakTill(Hostile, Other: "back"));
        await using var page = await dashboard.OpenAsync(new Uri(service.Url, "raft/"));
        await page.GoToAsync("Actors");
        var worst = page.Page.Locator("#method-rows tr").First;

        await Expect(worst).ToContainTextAsync($"IOException: {Hostile}");
        await Expect(page.Page.Locator("#kinds tr", new() { HasText = "Till" })).ToContainTextAsync("1 parked");
        await worst.GetByText("Till back").ClickAsync();

        await Expect(page.Page.Locator("#actor-commands")).ToContainTextAsync($"failed: IOException: {Hostile}");
        await Expect(page.Page.Locator("#actor-failed td"))
            .ToHaveTextAsync(["BreakTill", "Till/front", "parked", $"IOException: {Hostile}"]);
        await Expect(page.Page.Locator("#actor .aside").First).ToContainTextAsync("no state,");
        await Expect(page.Page.Locator("#running-about")).ToHaveTextAsync("No command is running.");
        Assert.Equal(0, await page.Page.Locator("main img").CountAsync());
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task An_actor_shows_names_of_enums_an_exact_period_a_postponement_and_what_is_unknown()
    {
        await service.Actors.Get<Till>("open").TellAsync(new OpenTill());
        await using var page = await dashboard.OpenAsync(new Uri(service.Url, "raft/"));
        await page.Page.EvaluateAsync("location.hash = '#/actors/Till/open'");
        var actor = page.Page.Locator("#actor");

        await Expect(actor).ToContainTextAsync("\"Mode\": \"Open\"");
        await Expect(actor).ToContainTextAsync("every 2 h 30 min");

        await page.Page.RouteAsync("**/api/running", route => route.FulfillAsync(
            new() { Body = """{"commands":[],"count":0,"warnings":[],"silentGroups":["bank-1"]}""" }));
        await page.Page.RouteAsync("**/api/kinds/Till/actor?*", async route =>
        {
            const string Added = """ "postponed":[{"reminder":"count","until":"2030-01-01T00:00:00Z","why":"It crashed."}]""";
            var real = await (await route.FetchAsync()).TextAsync();
            await route.FulfillAsync(new() { Body = $"{real.TrimEnd()[..^1]},{Added}}}" });
        });

        await Expect(actor).ToContainTextAsync("count is postponed until");
        await Expect(actor).Not.ToContainTextAsync("count in");
        await Expect(page.Page.Locator("#running-about")).ToContainTextAsync("Unknown for bank-1");
        await page.Page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.Wait });
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_methods_say_what_they_lack_and_a_search_shows_names_of_enums()
    {
        const string Missing = "n3 did not answer, so its runs are missing.";
        await service.Actors.Get<Till>("open").TellAsync(new OpenTill());
        await using var page = await dashboard.OpenAsync(new Uri(service.Url, "raft/"));
        await page.Page.RouteAsync("**/api/methods", route => route.FulfillAsync(
            new() { Body = $$"""{"methods":[],"processes":["n1"],"silentGroups":[],"warnings":["{{Missing}}"]}""" }));
        await page.Page.EvaluateAsync("location.hash = '#/actors/Till/open'");

        await Expect(page.Page.Locator("#methods-missing")).ToHaveTextAsync(Missing);
        await Expect(page.Page.Locator("#methods-missing")).ToBeVisibleAsync();
        await page.Page.Locator("#actor-index").SelectOptionAsync("Mode");
        await Expect(page.Page.Locator("#actor-list")).ToContainTextAsync("{\"Mode\":\"Open\"}");
        await page.Page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.Wait });
    }
}
