using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Raft.ReplicatedActors;
using Raft.Testing.Services;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The failed messages of replicated actors.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class FailedMessageTests(Dashboard dashboard, PrinterService service) : IClassFixture<PrinterService>
{
    private const string Hostile = "<img src=x onerror=alert(1)>";

    [BrowserFact]
    public async Task A_message_is_shown_as_text_and_is_resent_or_discarded_after_a_confirmation()
    {
        string[] printers = ["attic", Hostile, "hall"];
        foreach (var name in printers) await service.ParkAsync(name, Hostile, "two");
        foreach (var name in printers) await service.Actors.Get<Printer>(name).TellAsync(new Refill());
        await using var page = await dashboard.OpenAsync(new Uri(service.Url, "ops/"));
        ILocator RowOf(string name) => page.Page.Locator("#failed-rows tr", new() { HasText = $"Printer {name}" });

        await page.Button("Show them").ClickAsync();
        await Expect(RowOf(Hostile)).ToContainTextAsync($"No paper for {Hostile}.");
        Assert.Equal(0, await page.Page.Locator("main img").CountAsync());
        await RowOf(Hostile).GetByText("Resend").ClickAsync();
        await service.PrintedAsync(Hostile, $"{Hostile} two");
        await Expect(page.Page.Locator("#failed-answer")).ToContainTextAsync("is resent.");

        await RowOf("attic").GetByText("Discard").ClickAsync();
        await Expect(page.Page.Locator("#confirm-text")).ToContainTextAsync("Print for Printer attic");
        Assert.Single(await service.ListAsync("attic"));
        await page.Page.ClickAsync("#confirm-yes");
        await service.PrintedAsync("attic", "two");
        await Expect(page.Page.Locator("#failed-answer")).ToContainTextAsync("is discarded.");

        await page.Page.ClickAsync("#resend-parked");
        await service.PrintedAsync("hall", $"{Hostile} two");
    }

    [BrowserTheory]
    [Trait(Lane.Name, Lane.Soak)]
    [InlineData("Asia/Kolkata", @"UTC\+5:30")]
    [InlineData("Pacific/Honolulu", "UTC-10")]
    public async Task The_time_of_a_failure_names_its_zone(string zone, string named)
    {
        await service.ParkAsync(zone, "one");
        await using var page = await dashboard.OpenAsync(new Uri(service.Url, "raft/"), new() { TimezoneId = zone });

        await page.Button("Show them").ClickAsync();

        await Expect(page.Page.Locator("#failed-rows tr", new() { HasText = zone }))
            .ToContainTextAsync(new Regex($@"since \d{{4}}-\d\d-\d\d \d\d:\d\d:\d\d {named},"));
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_page_without_changes_shows_messages_and_misread_types_and_has_no_buttons()
    {
        await service.ParkAsync("cellar", "one");
        await using var page = await dashboard.OpenAsync(new Uri(service.Url, "raft/"));
        await page.Page.RouteAsync("**/api/kinds", async route =>
        {
            var kinds = await (await route.FetchAsync()).TextAsync();
            await route.FulfillAsync(new() { Body = $"{{\"misread\":[\"{Hostile}\"],{kinds[1..]}" });
        });

        await Expect(page.Page.Locator("#misread")).ToHaveTextAsync(Hostile);
        await page.Button("Show them").ClickAsync();
        await Expect(page.Page.Locator("#failed-rows a", new() { HasText = "Printer cellar" })).ToBeInViewportAsync();
        await Expect(page.Page.Locator("#misread")).ToBeVisibleAsync();
        await Expect(page.Page.Locator("#failed-messages button:visible")).ToHaveCountAsync(0);
        await LookTests.HasNoViolationAsync(page.Page);
        await page.ResizeAsync(390);
        await page.Page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.Wait });
    }
}
