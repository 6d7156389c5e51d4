using Raft.Browser.Tests.Browser;
using Raft.ReplicatedActors;
using Raft.Testing.Services;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The pages and filters of lists, which outlast a refresh and a reload.</summary>
[Collection(DashboardTestGroup.Name)]
[Trait(Lane.Name, Lane.Soak)]
public sealed class ListTests(Dashboard dashboard, PrinterService service) : IClassFixture<PrinterService>
{
    [BrowserFact]
    public async Task Keys_beyond_the_largest_page_of_the_API_stay_in_sight()
    {
        foreach (var some in Enumerable.Range(1000, 1060).Chunk(53))
            await Task.WhenAll(some.Select(i => dashboard.Cluster.PutAsync($"zz/{i}", [1])));
        await using var page = await LoadAsync(dashboard.Cluster.Url, "?keys.prefix=zz/&keys.shown=1000#/keys");
        var keys = page.Page.Locator("#keys li");
        await Expect(keys).ToHaveCountAsync(1000);

        await page.Button("More keys").ClickAsync();
        await Expect(keys).ToHaveCountAsync(1050);
        await dashboard.Cluster.PutAsync("zz/0", [1]);
        await Expect(keys.First).ToContainTextAsync("zz/0");
        await Expect(keys).ToHaveCountAsync(1050);
        await page.Page.ReloadAsync();
        await Expect(keys).ToHaveCountAsync(1050);

        await page.Button("Delete these keys …").ClickAsync();
        await page.Page.ClickAsync("#confirm-yes");
        await Expect(keys).ToHaveCountAsync(0);
    }

    [BrowserFact]
    public async Task Actors_stay_in_sight_and_back_returns_to_the_former_filter()
    {
        await Task.WhenAll(Enumerable.Range(10, 60).Select(i => service.Actors.Get<Account>($"p{i}").AskAsync(new Deposit(1))));
        await using var page = await LoadAsync(service.Url, "raft/#/actors/Account");
        var actors = page.Page.Locator("#actor-list .key-name");
        await page.Page.FillAsync("#actor-prefix", "p");
        await Expect(actors.First).ToHaveTextAsync("p10");

        await page.Button("More actors").ClickAsync();
        await service.Actors.Get<Account>("p0").AskAsync(new Deposit(1));
        await Expect(actors).ToHaveCountAsync(61);
        await page.Page.ReloadAsync();
        await Expect(actors).ToHaveCountAsync(61);

        await actors.Last.ClickAsync();
        await page.Page.FillAsync("#actor-prefix", "p6");
        await Expect(actors).ToHaveCountAsync(10);
        await Expect(page.Page.Locator("#actor h3")).ToHaveTextAsync("Account p69");
        await page.Page.GoBackAsync();
        await Expect(actors).ToHaveCountAsync(61);
        await Expect(page.Page.Locator("#actor h3")).ToHaveCountAsync(0);
    }

    [BrowserFact]
    public async Task All_failed_messages_can_be_reached_and_only_those_of_the_filter_are_resent()
    {
        await Task.WhenAll(Enumerable.Range(10, 55).Select(i => service.ParkAsync($"floor-{i}", "one")));
        await using var page = await LoadAsync(service.Url, "ops/#/actors");
        var rows = page.Page.Locator("#failed-rows tr");
        await Expect(rows).ToHaveCountAsync(50);

        await page.Button("More messages").ClickAsync();
        await Expect(rows).ToHaveCountAsync(55);
        await page.Page.ReloadAsync();
        await Expect(rows).ToHaveCountAsync(55);

        await page.Page.SelectOptionAsync("#failed-kind", "Printer");
        await page.Page.FillAsync("#failed-name", "floor-64");
        await page.Page.ReloadAsync();
        await Expect(rows.Locator("a")).ToHaveTextAsync(["Printer floor-64"]);
        await Expect(page.Page.Locator("#failed-kind")).ToHaveValueAsync("Printer");
        await page.Button("Resend all parked for Printer floor-64").ClickAsync();
        await Expect(page.Page.Locator("#failed-answer")).ToHaveTextAsync("Resent 1 message.");
    }

    [BrowserFact]
    public async Task The_audit_trail_shows_outcomes_and_reaches_its_oldest_record()
    {
        using var data = new TempFolder();
        var url = new Uri($"https://localhost:{RaftProcess.FreePorts(1)}/");
        await using var cluster = await RaftProcess.StartAsync(
            "Requests need a token",
            ["dev", "--nodes", "1", "--data", data.Path, "--port", $"{url.Port}"],
            new() { ["RAFT_HTTPS"] = "1" });
        var root = (await File.ReadAllTextAsync(data.File("certs/root-token"))).Trim();
        await using var page = await dashboard.LoadAsync(new Uri(url, $"#token={root}"), new() { IgnoreHTTPSErrors = true });
        Task DeleteAsync(string token, string path) => page.Page.APIRequest.DeleteAsync(
            $"{url}api/{path}", new() { Headers = [new("Authorization", $"Bearer {token}")] });
        await DeleteAsync("mistyped", "kv/shop%2Fcaf%C3%A9");
        for (var i = 0; i < 55; i++) await DeleteAsync(root, $"kv?prefix=old%2F{i}");
        var rows = page.Page.Locator("#audit-rows tr");

        await page.GoToAsync("Audit");
        await Expect(rows.First).ToContainTextAsync("done (200)DELETE /api/kv?prefix=old/54");
        await page.Button("Older records").ClickAsync();
        await Expect(rows).ToHaveCountAsync(56);
        await DeleteAsync(root, "leases/7");
        await Expect(rows.First).ToContainTextAsync("failed (404)");
        await page.Page.ReloadAsync();
        await Expect(rows).ToHaveCountAsync(57);

        await page.Page.SelectOptionAsync("#audit-outcome", "refused");
        await page.Page.ReloadAsync();
        await Expect(rows).ToHaveCountAsync(1);
        await Expect(rows).ToContainTextAsync("refused (401)DELETE /api/kv/shop/café");
        await page.Page.FillAsync("#audit-contains", "root");
        await Expect(page.Page.Locator("#no-audit")).ToHaveTextAsync("No record matches.");
    }

    private Task<DashboardPage> LoadAsync(Uri host, string address) => dashboard.LoadAsync(new Uri(host, address), options: null);
}
