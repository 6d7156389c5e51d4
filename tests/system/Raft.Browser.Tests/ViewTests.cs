using System.Collections.Concurrent;
using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The views of <c>raft dev</c> and their addresses.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class ViewTests(Dashboard dashboard)
{
    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_address_follows_the_open_key_and_leads_back_to_it()
    {
        const string Key = "view/a b#?%";
        await dashboard.Cluster.PutAsync(Key, "first"u8.ToArray());
        await using var page = await dashboard.OpenViewAsync("Keys");
        var value = page.Page.Locator("#value");
        await Expect(page.Views).ToHaveTextAsync(["Overview", "Keys", "Locks", "Log", "Faults"]);

        await page.Page.FillAsync("#prefix", Key);
        await page.Page.Locator("#keys button", new() { HasText = Key }).ClickAsync();
        await Expect(value).ToHaveValueAsync("first");
        Assert.Equal("#/keys/view/a%20b%23%3F%25", await page.Page.EvaluateAsync<string>("() => location.hash"));

        await page.Page.GoBackAsync();
        await Expect(value).ToHaveValueAsync("");
        await page.Page.GoForwardAsync();
        await Expect(value).ToHaveValueAsync("first");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task An_edit_outlasts_a_visit_to_another_view_and_a_reload_opens_the_same_key()
    {
        await dashboard.Cluster.PutAsync("view/kept", "stored"u8.ToArray());
        await using var page = await LoadAsync("#/keys/view/kept");
        var value = page.Page.Locator("#value");
        await Expect(value).ToHaveValueAsync("stored");
        await value.FillAsync("typed");

        await page.GoToAsync("Log");
        await Expect(value).ToBeHiddenAsync();
        await page.GoToAsync("Keys");
        await Expect(value).ToHaveValueAsync("typed");

        await page.Page.ReloadAsync();
        await Expect(value).ToHaveValueAsync("stored");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_address_of_a_missing_key_does_not_leave_the_former_key_open()
    {
        await dashboard.Cluster.PutAsync("view/former", "former"u8.ToArray());
        await using var page = await LoadAsync("#/keys/view/former");
        page.Expected = "404";
        await Expect(page.Page.Locator("#value")).ToHaveValueAsync("former");

        await page.Page.GotoAsync($"{dashboard.Cluster.Url}#/keys/view/100%");

        await Expect(page.Page.Locator("#store-answer")).ToContainClassAsync("problem");
        await Expect(page.Page.Locator("#key")).ToHaveValueAsync("view/100%");
        await Expect(page.Page.Locator("#value")).ToHaveValueAsync("");
        await Expect(page.Button("Delete …")).ToBeHiddenAsync();
    }

    [BrowserTheory]
    [InlineData("#/faults", "Faults")]
    [InlineData("#leases", "Locks")]
    [InlineData("#nodes", "Overview")]
    [InlineData("#/actors/Account/ann", "Overview")]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task An_address_opens_its_view_or_that_of_its_panel_or_else_the_overview(string address, string view)
    {
        await using var page = await LoadAsync(address);

        await Expect(page.CurrentView).ToHaveTextAsync(view);
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_first_screen_has_the_nodes_and_the_keys()
    {
        await dashboard.Cluster.PutAsync("view/first", [1]);

        await using var page = await dashboard.OpenAsync(new() { ViewportSize = new() { Width = 1280, Height = 800 } });

        await Expect(page.Leader).ToBeInViewportAsync(new() { Ratio = 1 });
        await Expect(page.Page.Locator("#keys button").First).ToBeInViewportAsync();
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_keyboard_opens_a_view_and_goes_on_inside_it()
    {
        await using var page = await dashboard.OpenAsync();
        var keyboard = page.Page.Keyboard;

        await page.TabToAsync("#navigation [href='#/keys']");
        await keyboard.PressAsync("Enter");
        await Expect(page.Page.GetByRole(AriaRole.Main, new() { Name = "Keys" })).ToBeFocusedAsync();
        await keyboard.PressAsync("Tab");
        await Expect(page.Page.Locator("#prefix")).ToBeFocusedAsync();

        await page.Page.Locator("#skip").PressAsync("Enter");
        await Expect(page.Page.GetByRole(AriaRole.Main, new() { Name = "Keys" })).ToBeFocusedAsync();
        await Expect(page.Page).ToHaveURLAsync($"{dashboard.Cluster.Url}#/keys");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_locks_are_read_again_without_the_keys_and_the_log()
    {
        ConcurrentQueue<string> asked = [];
        await using var page = await dashboard.LoadAsync(new Uri(dashboard.Cluster.Url, "#/locks"), options: null, context =>
        {
            context.Request += (_, request) => asked.Enqueue(new Uri(request.Url).AbsolutePath);
            return Task.CompletedTask;
        });
        await Expect(page.Page.Locator("#no-lock-list")).ToHaveTextAsync("No lock is held.");

        await page.Page.RunAndWaitForRequestFinishedAsync(
            () => dashboard.Cluster.PutAsync("view/unseen", [1]),
            new() { Predicate = request => request.Url.Contains("/api/locks", StringComparison.Ordinal) });

        Assert.DoesNotContain(asked, path => path is "/api/kv" or "/api/log");
    }

    private Task<DashboardPage> LoadAsync(string address) =>
        dashboard.LoadAsync(new Uri($"{dashboard.Cluster.Url}{address}"), options: null);
}
