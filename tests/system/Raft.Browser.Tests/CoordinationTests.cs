using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>Leases, locks and transactions.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class CoordinationTests(Dashboard dashboard) : IAsyncLifetime
{
    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Chromium.Path is null ? Task.CompletedTask : dashboard.Cluster.RevokeLeasesAsync();

    [BrowserFact]
    [Trait("Category", Pictures.Trait)]
    public async Task A_lock_shows_its_queue_and_passes_on_when_the_lease_of_its_holder_is_revoked()
    {
        var cluster = dashboard.Cluster;
        long[] leases = [await cluster.GrantAsync(), await cluster.GrantAsync(), await cluster.GrantAsync()];
        var (holder, next, last) = (leases[2], leases[0], leases[1]);
        var token = await cluster.EnqueueAsync("jobs/nightly", holder, "worker-3");
        await cluster.EnqueueAsync("jobs/nightly", next, "worker-1");
        await cluster.EnqueueAsync("jobs/nightly", last, "worker-2");
        await using var page = await dashboard.OpenViewAsync("Locks");
        page.Expected = "404";
        var (rows, keyboard) = (page.Page.Locator("#contenders tr"), page.Page.Keyboard);

        await page.Page.Locator("#lock-list button", new() { HasText = "2 waiting" }).PressAsync("Enter");
        await Expect(rows).ToContainTextAsync([$"Holder{holder}{token}worker-3", $"Waiter 1{next}", "worker-2"]);
        await page.TabToAsync("#contenders button");
        await keyboard.PressAsync("Enter");
        await Expect(page.Page.Locator("#lease-keys")).ToHaveTextAsync($"jobs/nightly/lock-{holder:x}");
        await LookTests.HasNoViolationAsync(page.Page, "#leases", "#locks");
        await Pictures.TakeAsync(page.Page, "dashboard-locks", "#locks", "#leases");
        await page.TabToAsync("#leases .danger");
        await keyboard.PressAsync("Enter");
        await page.Button("Revoke lease").PressAsync("Enter");

        await Expect(page.Page.Locator("#lock-about")).ToHaveTextAsync($"Lease {next} holds it, with 1 waiting.");
        await Expect(page.Page.Locator("#lease-about")).ToHaveTextAsync("It has ended.");
        await Expect(page.Page.Locator("#lease-title")).ToBeFocusedAsync();
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_transaction_runs_one_of_its_branches_and_a_prefix_is_deleted_after_a_confirmation()
    {
        await dashboard.Cluster.PutAsync("swap/a", "1"u8.ToArray());
        await using var page = await dashboard.OpenViewAsync("Keys");
        ILocator Field(string label) => page.Page.GetByLabel(label, new() { Exact = true });
        await page.Page.ClickAsync("#transaction summary");
        await page.Button("Add comparison").ClickAsync();
        await page.Page.Keyboard.TypeAsync("swap/b");
        await Field("target of comparison 1").SelectOptionAsync("version");
        await page.Button("Add Then operation").ClickAsync();
        await Field("key of Then operation 1").FillAsync("swap/b");
        await Field("value of Then operation 1").FillAsync("<i>2</i>");
        await page.Button("Add Else operation").ClickAsync();
        await Field("kind of Else operation 1").SelectOptionAsync("getPrefix");
        await Field("key of Else operation 1").FillAsync("swap/");
        var answer = page.Page.Locator("#transaction-answer");

        await page.Button("Run transaction").ClickAsync();
        await Expect(answer).ToHaveTextAsync("The operand of comparison 1 must be a whole number. Nothing was sent.");
        await page.Page.Keyboard.TypeAsync("0\n");
        await Expect(answer).ToContainTextAsync("All comparisons held, so Then ran");
        await page.Button("Run transaction").ClickAsync();
        await Expect(page.Page.Locator("#transaction-results .value")).ToHaveTextAsync(["swap/a", "1", "swap/b", "<i>2</i>"]);
        await LookTests.HasNoViolationAsync(page.Page, "#transaction");

        await page.Page.FillAsync("#prefix", "swap/");
        await page.Button("Delete these keys …").ClickAsync();
        await page.Button("Cancel").ClickAsync();
        await page.Button("Delete these keys …").ClickAsync();
        await Expect(page.Page.Locator("#confirm-text")).ToContainTextAsync("This deletes 2 keys");
        await page.Button("Delete keys").ClickAsync();
        await Expect(page.Page.Locator("#prefix-answer")).ToHaveTextAsync("Deleted 2 keys.");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_key_keeps_its_time_to_live_or_its_lease_when_it_is_edited_and_ends_with_it()
    {
        await using var page = await dashboard.OpenViewAsync("Keys");
        page.Expected = "404";
        var answer = page.Page.Locator("#store-answer");
        async Task CreateAsync(string time)
        {
            await page.Page.SelectOptionAsync("#expiry", "ttl");
            await page.Page.FillAsync("#expiry-value", time);
            await page.Button("Create").ClickAsync();
        }

        await page.Page.FillAsync("#prefix", "brief/");
        await page.Page.FillAsync("#key", "brief/a");
        await CreateAsync("30");
        await Expect(answer).ToContainTextAsync("A time to live is a duration with a unit");
        await CreateAsync("1 Hour 30m");
        await Expect(answer).ToContainTextAsync("Its time to live is 1 h 30 min.");
        await page.Button("New key").ClickAsync();
        await page.Page.Locator("#keys button", new() { HasText = "expires" }).ClickAsync();
        await Expect(page.Page.Locator("#expiry-value")).ToHaveValueAsync("5400s");

        var lease = await page.Page.EvaluateAsync<string>("""
            fetch("api/leases", { method: "POST", headers: { "Content-Type": "application/json" }, body: '{"ttlMs":5400000}' })
                .then(answer => answer.json()).then(({ id }) => `${id}`)
            """);
        await page.Page.SelectOptionAsync("#expiry", "lease");
        await page.Page.FillAsync("#expiry-value", lease);
        await page.Button("Save").ClickAsync();
        await Expect(answer).ToContainTextAsync("It ends with lease ");
        await page.Button("New key").ClickAsync();
        await page.Page.Locator("#keys button", new() { HasText = $"lease {lease}" }).ClickAsync();
        await page.Button("Save").ClickAsync();
        await Expect(answer).ToHaveTextAsync(new Regex($"was written .* It ends with lease {lease}\\.$"));
        await page.Button("Show lease").ClickAsync();
        await Expect(page.Page.Locator("#lease-about")).ToContainTextAsync("of 1 h 30 min left, 1 key.");
        await page.Page.ClickAsync("#lease-keys button");
        await Expect(page.CurrentView).ToHaveTextAsync("Keys");

        await dashboard.Cluster.RevokeLeasesAsync();

        await Expect(page.Page.Locator("#no-keys")).ToHaveTextAsync("No key starts with “brief/”.");
        await Expect(page.Page.Locator("#no-keys")).ToBeVisibleAsync();
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Long_lists_come_in_pages_count_down_and_fit_a_phone()
    {
        var leases = await Task.WhenAll(Enumerable.Range(0, 55).Select(_ => dashboard.Cluster.GrantAsync()));
        var name = $"<b>{new string('x', 300)}";
        await Task.WhenAll(leases.Select(lease => dashboard.Cluster.EnqueueAsync($"{name}{lease}", lease, name)));
        await using var page = await dashboard.OpenViewAsync("Locks");

        foreach (var things in (string[])["lease", "lock"])
        {
            await Expect(page.Page.Locator($"#{things}-list li")).ToHaveCountAsync(50);
            await page.Button($"More {things}s").ClickAsync();
            await Expect(page.Page.Locator($"#{things}-list li")).ToHaveCountAsync(55);
        }

        await page.Page.Locator("#lock-list button").First.ClickAsync();
        await Expect(page.Page.Locator("#contenders .value")).ToHaveTextAsync($"{name[..120]} … (303 bytes)");
        await page.Page.FillAsync("#lease-ttl", "10 min");
        await page.Button("Grant").ClickAsync();
        await Expect(page.Page.Locator("#lease-about")).ToHaveTextAsync(new Regex("^9 min [0-5][0-7] s of 10 min left, 0 keys"));
        await page.Button("Keep alive").ClickAsync();
        await Expect(page.Page.Locator("#lease-answer")).ToContainTextAsync("has its whole time to live again");
        await page.ResizeAsync(360);
        await LookTests.HasNoViolationAsync(page.Page, "#leases", "#locks");
        await page.GoToAsync("Keys");
        await Expect(page.Page.Locator("#keys")).ToContainTextAsync(name);
        await page.ResizeAsync(360);
        await LookTests.HasNoViolationAsync(page.Page, "#store");
    }
}
