using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Raft.ReplicatedActors;
using Raft.Testing.Services;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The replicated actors of a service.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class ActorTests(Dashboard dashboard, ActorService service) : IClassFixture<ActorService>
{
    private const string Hostile = "<img src=x onerror=alert(1)>";

    private Uri Page => new(service.Url, "raft/");

    [BrowserFact]
    public async Task Kinds_and_the_busiest_actors_are_listed_and_an_actor_is_found_by_its_name()
    {
        for (var i = 0; i < 3; i++) await service.Actors.Get<Account>("bob").AskAsync(new Deposit(5));
        await using var page = await dashboard.OpenAsync(Page);

        await Expect(page.Page.Locator("#kinds th")).ToHaveTextAsync("Account");
        await Expect(page.Page.Locator("#busiest")).ToContainTextAsync("Account bob3 commands");
        await page.Page.ClickAsync("#kinds a");
        await page.Page.FillAsync("#actor-prefix", "bo");
        await page.Page.Locator("#actor-list a", new() { HasText = "bob" }).ClickAsync();
        await Expect(page.Page.Locator("#actor h3")).ToHaveTextAsync("Account bob");
        await Expect(page.Page.Locator("#actor pre")).ToContainTextAsync("\"Balance\": 15");
        await Expect(page.Page.Locator("#actor pre")).ToContainTextAsync("\"Number\": 9007199254740993");

        await service.Actors.Get<Account>("bob").AskAsync(new Deposit(1));
        await Expect(page.Page.Locator("#actor pre")).ToContainTextAsync("\"Balance\": 16");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_page_says_which_group_it_shows_and_opens_the_others()
    {
        await using var page = await dashboard.OpenAsync(Page);
        await page.GoToAsync("Nodes");
        await Expect(page.Page.Locator("#shown-group")).ToHaveTextAsync("Group bank-0");
        await Expect(page.Page.Locator("#seen-from")).ToContainTextAsync("cluster");
        var first = await page.Page.Locator("#seen-from").TextContentAsync();

        await page.GoToAsync("Overview");
        await page.Page.Locator("#group-rows a", new() { HasText = "bank-1" }).ClickAsync();

        await Expect(page.Page.Locator("#shown-group")).ToHaveTextAsync("Group bank-1");
        await Expect(page.Page.Locator("#seen-from")).ToContainTextAsync("cluster");
        await Expect(page.Page.Locator("#seen-from")).Not.ToHaveTextAsync(first!);
    }

    [BrowserFact]
    public async Task A_name_is_text_whatever_it_contains()
    {
        await service.Actors.Get<Account>(Hostile).AskAsync(new Deposit(5));
        await using var page = await dashboard.OpenAsync(Page);
        await page.GoToAsync("Actors");

        await page.Page.FillAsync("#actor-prefix", "<");
        await page.Page.Locator("#actor-list a", new() { HasText = Hostile }).ClickAsync();

        await Expect(page.Page.Locator("#actor h3")).ToHaveTextAsync($"Account {Hostile}");
        Assert.Equal(0, await page.Page.Locator("main img").CountAsync());
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public Task The_actors_pass_the_checks_of_axe_and_fit_the_window() => LookRightAsync("dark", ColorScheme.Dark, 1280, 1200);

    [BrowserTheory]
    [MemberData(nameof(LookTests.Looks), MemberType = typeof(LookTests))]
    [Trait(Lane.Name, Lane.Soak)]
    public Task They_do_so_in_the_other_looks(string name, ColorScheme colours, int width, int height) =>
        LookRightAsync(name, colours, width, height);

    private async Task LookRightAsync(string name, ColorScheme colours, int width, int height)
    {
        await service.Actors.Get<Account>(new string('x', 255)).AskAsync(new Deposit(5));
        await using var page = await dashboard.OpenAsync(
            Page, new() { ColorScheme = colours, ViewportSize = new() { Width = width, Height = height } });
        await page.GoToAsync("Actors");
        await page.Page.Locator("#actor-list a", new() { HasText = "xxx" }).ClickAsync();
        await Expect(page.Page.Locator("#actor tbody tr").First).ToBeVisibleAsync();

        foreach (var view in (string[])["Actors", "Overview", "Nodes", "Log"])
        {
            await page.GoToAsync(view);
            await LookTests.HasNoViolationAsync(page.Page);
            Assert.True(await page.OverflowAsync() <= 0, $"{view} is too wide: {name}.");
        }
    }
}
