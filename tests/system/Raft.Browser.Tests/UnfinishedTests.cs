using Raft.Browser.Tests.Browser;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The page asks before a reload drops what is unfinished, and a repetition happens once even after it.</summary>
[Collection(DashboardTestGroup.Name)]
[Trait(Lane.Name, Lane.Soak)]
public sealed class UnfinishedTests(Dashboard dashboard) : IAsyncLifetime
{
    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Chromium.Path is null ? Task.CompletedTask : dashboard.Cluster.RevokeLeasesAsync();

    [BrowserFact]
    public async Task A_grant_that_is_repeated_after_a_reload_happens_once_and_the_next_one_is_new()
    {
        await using var page = await dashboard.OpenViewAsync("Locks");
        await LoseGrantAsync(page);
        await Expect(page.Page.Locator("#lease-list li")).ToHaveCountAsync(1);
        var first = await page.Page.Locator("#lease-list li").GetByText("Lease ").InnerTextAsync();

        Assert.True(await page.ReloadAsksAsync());
        await GrantAsync(page);

        await Expect(page.Page.Locator("#lease-answer")).ToHaveTextAsync($"{first} was granted.");
        Assert.False(await page.ReloadAsksAsync());
        await GrantAsync(page);
        await Expect(page.Page.Locator("#lease-list li")).ToHaveCountAsync(2);
    }

    [BrowserFact]
    public async Task A_repeated_grant_says_that_its_lease_has_ended_since()
    {
        await using var page = await dashboard.OpenViewAsync("Locks");
        await LoseGrantAsync(page);
        await dashboard.Cluster.RevokeLeasesAsync();

        await GrantAsync(page);

        await Expect(page.Page.Locator("#lease-answer")).ToContainTextAsync("was granted earlier, and has ended since.");
    }

    [BrowserFact]
    public async Task A_reload_asks_about_a_typed_transaction_until_it_has_run()
    {
        await using var page = await dashboard.OpenViewAsync("Keys");
        await TypePutAsync(page, "typed/a");
        Assert.True(await page.ReloadAsksAsync());

        await TypePutAsync(page, "typed/a");
        await page.Button("New key").ClickAsync();
        await page.Button("Run transaction").ClickAsync();
        await Expect(page.Page.Locator("#transaction-answer")).ToContainTextAsync("Then ran");

        Assert.False(await page.ReloadAsksAsync());
    }

    [BrowserFact]
    public async Task A_transaction_that_is_repeated_after_a_reload_runs_once()
    {
        await using var page = await dashboard.OpenViewAsync("Keys");
        var answer = page.Page.Locator("#transaction-answer");
        await page.LoseNextAnswerAsync("**/api/txn");
        await TypePutAsync(page, "once/a");
        await page.Button("Run transaction").ClickAsync();
        await Expect(answer).ToContainClassAsync("is-unknown");
        await dashboard.Cluster.PutAsync("once/a", "later"u8.ToArray());

        Assert.True(await page.ReloadAsksAsync());
        await TypePutAsync(page, "once/a");
        await page.Button("Run transaction").ClickAsync();

        await Expect(answer).ToContainTextAsync("It was repeated, and ran only once");
        Assert.Equal("later", await dashboard.Cluster.GetAsync("once/a"));
    }

    private static async Task GrantAsync(DashboardPage page)
    {
        await page.Page.FillAsync("#lease-ttl", "1h");
        await page.Button("Grant").ClickAsync();
    }

    private static async Task LoseGrantAsync(DashboardPage page)
    {
        await page.LoseNextAnswerAsync("**/api/leases");
        await GrantAsync(page);
        await Expect(page.Page.Locator("#lease-answer")).ToContainClassAsync("is-unknown");
    }

    private static async Task TypePutAsync(DashboardPage page, string key)
    {
        await page.Page.ClickAsync("#transaction summary");
        await page.Button("Add Then operation").ClickAsync();
        await page.Page.GetByLabel("key of Then operation 1").FillAsync(key);
    }
}
