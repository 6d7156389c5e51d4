using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Xunit;

using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>Slow motion, and the messages between the nodes.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class MotionTests(Dashboard dashboard) : IAsyncLifetime
{
    private static BrowserNewContextOptions Animated => new() { ReducedMotion = ReducedMotion.NoPreference };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => dashboard.HealAsync();

    [BrowserFact]
    public async Task An_entry_reaches_a_follower_only_with_its_message_and_a_dropped_one_is_sent_again()
    {
        await using var page = await dashboard.OpenViewAsync("Faults", Animated);
        var cells = page.Page.Locator("#log-grid td[title*=\"put door (\"]");
        var appends = page.Flying("Append entry");

        await page.Button("Stop time and write a key").ClickAsync();
        await Expect(appends).ToHaveCountAsync(2);
        await Expect(page.Page.Locator(".dot.is-entries")).ToHaveCountAsync(2);
        await Expect(cells).ToHaveCountAsync(1);
        await Expect(cells).ToContainClassAsync("appended");

        await appends.First.Locator("button").ClickAsync();
        await Expect(page.Page.Locator("#message-list")).ToContainTextAsync("dropped");
        await Expect(page.Page.Locator("#message-list time").First).ToContainTextAsync(":");
        await page.StepUntilAsync("No: I have no entry");
        await Expect(cells).ToHaveCountAsync(2);

        await page.Button("10× slower").ClickAsync();
        await Expect(cells.And(page.Entries)).ToHaveCountAsync(3);
        await page.Button("Real time").ClickAsync();
        await Expect(page.Page.Locator("#pace")).ToContainTextAsync("Real time");
        await Expect(page.Page.Locator(".dot")).ToHaveCountAsync(0);
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_page_links_the_tour_which_it_serves_itself()
    {
        await using var page = await dashboard.OpenViewAsync("Faults", Animated);

        var tour = await page.Page.RunAndWaitForPopupAsync(() => page.Page.Locator("#faults a").ClickAsync());

        await Expect(tour.Locator("h2").First).ToHaveTextAsync("1. Who leads?");
        await Expect(tour.Locator("td b").First).ToHaveTextAsync("committed");
        await Expect(tour.Locator("main")).Not.ToContainTextAsync(new Regex(@"\*|`|\]\(|\|"));
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Keys_can_be_read_while_time_stands_still_and_waiting_writes_do_not_block_the_page()
    {
        await dashboard.Cluster.PutAsync("motion/still", "first"u8.ToArray());
        await using var page = await dashboard.OpenViewAsync("Faults", Animated);
        page.Expected = "412";
        var key = page.Page.Locator("#keys button", new() { HasText = "motion/still" });
        var answer = page.Page.Locator("#store-answer");
        await Expect(page.Page.Locator("#log-grid td[title*=\"put motion/still (\"]").And(page.Entries)).ToHaveCountAsync(3);
        await page.StepUntilAsync("I still lead");
        await page.GoToAsync("Keys");
        await page.Page.FillAsync("#prefix", "motion/still");

        for (var write = 0; write < 4; write++)
        {
            await key.ClickAsync();
            await Expect(answer).ToContainTextAsync("motion/still has 5 bytes");
            await page.Button("Save").ClickAsync();
        }

        await Expect(answer).ToContainTextAsync("3 requests are already waiting");
        await Expect(page.Page.Locator("#slow-motion")).ToContainTextAsync("Time stands still.");
        await LookTests.HasNoViolationAsync(page.Page, "#slow-motion");
        await page.Button("Real time").ClickAsync();
        await Expect(page.Page.Locator("#slow-motion")).ToBeHiddenAsync();
        await page.GoToAsync("Faults");
        await Expect(page.Page.Locator("#pace")).ToContainTextAsync("Real time");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task No_countdown_ends_while_time_stands_still()
    {
        await using var page = await dashboard.OpenViewAsync("Faults", Animated);
        page.Expected = "50";
        await page.StepUntilAsync("I still lead");
        var leader = await dashboard.Cluster.LeaderAsync();

        await page.Button($"Pause {leader}").ClickAsync();

        // The monitor gives up after a real second, which is the longest election timeout.
        await Expect(page.Page.Locator(".event").First).ToContainTextAsync($"{leader} does not answer");
        await Expect(page.Page.Locator("#headline")).ToHaveTextAsync($"The leader, {leader}, is paused.");
        await Expect(page.Flying("vote")).ToHaveCountAsync(0);
    }
}
