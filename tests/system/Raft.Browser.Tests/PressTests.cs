using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>One press is one action.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class PressTests(Dashboard dashboard) : IAsyncLifetime
{
    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Chromium.Path is null ? Task.CompletedTask : dashboard.Cluster.RevokeLeasesAsync();

    [BrowserFact]
    public async Task A_double_click_acts_once_although_the_answer_comes_between_its_clicks()
    {
        await using var page = await dashboard.OpenViewAsync("Locks");
        var changes = await page.CountChangesAsync();

        await page.DoubleClickAsync(
            page.Button("Grant"), () => Expect(page.Page.Locator("#lease-answer")).ToContainTextAsync("was granted"));

        Assert.Equal(1, await changes());
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_second_click_does_not_press_the_button_that_has_moved_under_the_pointer()
    {
        await using var page = await dashboard.OpenViewAsync("Keys");
        await page.Page.ClickAsync("#transaction summary");
        for (var i = 0; i < 3; i++) await page.Button("Add comparison").ClickAsync();

        await page.Button("Remove comparison 1").DblClickAsync();

        await Expect(page.Page.Locator("#transaction li")).ToHaveCountAsync(2);
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_button_is_busy_until_its_answer_has_come_and_Enter_held_down_is_one_press()
    {
        await using var page = await dashboard.OpenViewAsync("Locks");
        var changes = await page.CountChangesAsync();
        var answers = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await page.Page.RouteAsync("**/api/leases", async route =>
        {
            await answers.Task;
            await route.ContinueAsync();
        });

        await page.Page.PressAsync("#lease-ttl", "Enter");
        await Expect(page.Button("Grant")).ToBeDisabledAsync();
        await page.Page.Keyboard.DownAsync("Enter");
        answers.SetResult();
        await Expect(page.Button("Grant")).ToBeEnabledAsync();
        await page.Page.Keyboard.DownAsync("Enter");
        await page.Page.Keyboard.UpAsync("Enter");
        Assert.Equal(1, await changes());

        await page.Page.Keyboard.PressAsync("Enter");
        Assert.Equal(2, await changes());
        await Expect(page.Page.Locator("#lease-list li")).ToHaveCountAsync(2);
    }

    /// <summary>The test serves the files of the example, and answers for its nodes.</summary>
    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_bank_deposits_once_and_takes_money_from_the_account_that_was_chosen()
    {
        const string Rest = """ "balance": 5, "onTheWay": [], "standingOrders": [], "movements": [] """;
        static Task AnswerAsync(IRoute route) => route.FulfillAsync(new Uri(route.Request.Url).AbsolutePath switch
        {
            "/api/nodes" => new() { Body = """[{ "id": "n1", "url": "" }]""" },
            "/api/accounts" => new() { Body = $$"""[{ "name": "ann", {{Rest}} }, { "name": "ann ", {{Rest}} }]""" },
            _ when route.Request.Method == "POST" => new() { Body = "{}" },
            var file => new() { Path = Repository.PathOf($"examples/Bank/wwwroot{(file == "/" ? "/index.html" : file)}") },
        });
        await using var page = await dashboard.LoadAsync(
            dashboard.Cluster.Url, options: null, context => context.RouteAsync("**/*", AnswerAsync));
        var changes = await page.CountChangesAsync();

        await page.DoubleClickAsync(
            page.Button("Deposit").First, () => Expect(page.Page.Locator("#notice")).ToContainTextAsync("has received"));
        Assert.Equal(1, await changes());

        await page.Page.SelectOptionAsync("[name=from]", new SelectOptionValue { Index = 1 });
        await page.Page.FillAsync("[name=to]", "bob");
        var sent = await page.Page.RunAndWaitForRequestAsync(() => page.Button("Transfer").ClickAsync(), "**/transfers");
        Assert.EndsWith("/accounts/ann%20/transfers", sent.Url, StringComparison.Ordinal);
    }
}
