using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The page of a cluster with HTTPS and tokens.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class LoginTests(Dashboard dashboard)
{
    [BrowserFact]
    public Task The_page_shows_what_the_token_allows_until_it_is_revoked() => UseTokensAsync((_, _, _) => Task.CompletedTask);

    [BrowserFact]
    [Trait("Category", Pictures.Trait)]
    [Trait(Lane.Name, Lane.Soak)]
    public Task The_login_the_alarm_and_the_audit_fit_the_window_and_are_accessible() => UseTokensAsync(LooksRightAsync);

    private async Task UseTokensAsync(Func<DashboardPage, string, string?, Task> look)
    {
        using var data = new TempFolder();
        var url = new Uri($"https://localhost:{RaftProcess.FreePorts(3)}/");
        Dictionary<string, string> root = new() { ["RAFT_CERTS"] = data.File("certs"), ["RAFT_NODE"] = $"{url}" };
        await using var cluster = await RaftProcess.StartAsync(
            "Requests need a token",
            ["dev", "--data", data.Path, "--port", $"{url.Port}"],
            new() { ["RAFT_HTTPS"] = "1", ["RAFT_MAX_STATE_BYTES"] = "100" });
        var ann = (await RaftProcess.RunAsync(["token", "create", "ann"], root)).Output.Split('\n')
            .Single(line => line.StartsWith("raft_", StringComparison.Ordinal));
        await RaftProcess.RunAsync(["kv", "put", "colour", "red"], root);
        await using var page = await dashboard.LoadAsync(url, new() { IgnoreHTTPSErrors = true });
        page.Expected = "Failed to load resource";

        await LogInAsync(page, "wrong");
        await Expect(page.Page.Locator("#login-answer")).ToContainTextAsync("wrong or revoked");
        await look(page, "login", null);

        await LogInAsync(page, await File.ReadAllTextAsync(data.File("certs/root-token")));
        await Expect(page.Page.Locator("#alarms p")).ToContainTextAsync("The state exceeds its quota");
        await look(page, "alarm", null);
        var status = await page.Page.RunAndWaitForPopupAsync(() => page.Page.ClickAsync("footer a[href='api/status']"));
        await Expect(status.Locator("body")).ToContainTextAsync("commitIndex");
        await status.CloseAsync();
        await page.GoToAsync("Audit");
        await Expect(page.Page.Locator("#audit-rows")).ToContainTextAsync("POST /api/tokens");
        await Expect(page.Page.Locator("#alarms p")).ToBeVisibleAsync();
        await look(page, "audit", "#audit");

        await page.Button("Log out root (admin)").ClickAsync();
        await LogInAsync(page, ann);
        await Expect(page.CurrentView).ToHaveTextAsync("Overview");
        await Expect(page.Views).ToHaveTextAsync(["Overview", "Keys", "Locks", "Log", "Faults"]);
        await page.GoToAsync("Keys");
        await page.Page.Locator("#store button", new() { HasText = "colour" }).ClickAsync();
        var download = await page.Page.RunAndWaitForDownloadAsync(() => page.Button("Download").ClickAsync());
        Assert.Equal("red", await File.ReadAllTextAsync(await download.PathAsync()));
        await Expect(page.Page.Locator("#audit")).ToBeHiddenAsync();
        await Expect(page.Page.Locator("#delete:visible, #new-key:visible, #transaction:visible")).ToHaveCountAsync(0);
        await page.GoToAsync("Locks");
        await Expect(page.Page.Locator("#lease-ttl")).ToBeHiddenAsync();

        await RaftProcess.RunAsync(["token", "revoke", "ann"], root);
        await page.Page.Locator("#login").WaitForAsync();
        await Expect(page.Leader).ToHaveCountAsync(0);
    }

    /// <summary>The console would show a request that the token may not send.</summary>
    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_limited_token_gets_only_the_panels_of_the_store_and_they_are_live()
    {
        using var data = new TempFolder();
        var url = new Uri($"https://localhost:{RaftProcess.FreePorts(1)}/");
        Dictionary<string, string> root = new() { ["RAFT_CERTS"] = data.File("certs"), ["RAFT_NODE"] = $"{url}" };
        await using var cluster = await RaftProcess.StartAsync(
            "Requests need a token",
            ["dev", "--nodes", "1", "--data", data.Path, "--port", $"{url.Port}"],
            new() { ["RAFT_HTTPS"] = "1" });
        var created = await RaftProcess.RunAsync(["token", "create", "--role", "write", "--prefix", "shop/"], root);
        await using var page = await dashboard.LoadAsync(url, new() { IgnoreHTTPSErrors = true });

        await LogInAsync(page, created.Output.Split('\n').Single(line => line.StartsWith("raft_", StringComparison.Ordinal)));
        await Expect(page.Page.Locator("#limits")).ToContainTextAsync("only the keys that start with “shop/”");
        await RaftProcess.RunAsync(["kv", "put", "shop/colour", "red"], root);

        await Expect(page.Page.Locator("#keys")).ToContainTextAsync("shop/colour");
        await Expect(page.Page.Locator("#connection")).ToHaveTextAsync("Live");
        await Expect(page.Views).ToHaveTextAsync(["Keys", "Locks"]);
        await Expect(page.Page.Locator("section:visible h2")).ToHaveTextAsync(["Keys and values", "Transaction"]);
        await LookTests.HasNoViolationAsync(page.Page);
        await page.GoToAsync("Locks");
        await page.Button("Grant").ClickAsync();
        await Expect(page.Page.Locator("#lease-list li")).ToHaveCountAsync(1);
        await Expect(page.Page.Locator("section:visible h2")).ToHaveTextAsync(["Locks and elections", "Leases"]);
        await LookTests.HasNoViolationAsync(page.Page);
        await page.GoToAsync("Keys");
        page.Expected = "403";
        await page.Page.FillAsync("#prefix", "bank/");
        await Expect(page.Page.Locator("#no-keys")).ToContainTextAsync("is outside the token's prefix 'shop/'");
        await Expect(page.Page.Locator("#keys li")).ToHaveCountAsync(0);
    }

    [BrowserFact]
    public async Task Plain_HTTP_takes_a_token_on_loopback_but_not_from_a_network()
    {
        using var data = new TempFolder();
        var url = new Uri($"http://localhost:{RaftProcess.FreePorts(1)}/");
        await using var cluster = await RaftProcess.StartAsync(
            "Requests need a token",
            ["dev", "--nodes", "1", "--data", data.Path, "--port", $"{url.Port}"],
            new() { ["RAFT_REQUIRE_TOKENS"] = "1" });
        await using (var near = await dashboard.LoadAsync(url, options: null))
            await Expect(near.Page.Locator("#token")).ToBeVisibleAsync();

        // The browser sees a host on a network, and the test answers each request from loopback.
        var hasSentSecret = false;
        async Task ForwardAsync(IRoute route)
        {
            hasSentSecret |= route.Request.Headers.ContainsKey("authorization");
            var local = new Uri(url, new Uri(route.Request.Url).PathAndQuery);
            var answer = await route.FetchAsync(new() { Url = $"{local}", Headers = [] });
            await route.FulfillAsync(new() { Response = answer });
        }

        await using var far = await dashboard.LoadAsync(
            new Uri("http://raft.test/#token=secret"), options: null, context => context.RouteAsync("**/*", ForwardAsync));

        await Expect(far.Page.Locator("#no-login")).ToContainTextAsync("without TLS");
        await Expect(far.Page.Locator("#no-login")).ToBeVisibleAsync();
        await Expect(far.Page.Locator("#token")).ToBeHiddenAsync();
        Assert.False(hasSentSecret);
    }

    private static async Task LogInAsync(DashboardPage page, string token)
    {
        await page.Page.FillAsync("#token", token.Trim());
        await page.Button("Log in").ClickAsync();
    }

    private static async Task LooksRightAsync(DashboardPage page, string picture, string? part)
    {
        foreach (var (width, colours) in new[] { (360, ColorScheme.Dark), (1440, ColorScheme.Light) })
        {
            await page.Page.SetViewportSizeAsync(width, 700);
            await page.Page.EmulateMediaAsync(new() { ColorScheme = colours, ReducedMotion = ReducedMotion.Reduce });
            await page.Page.WaitForFunctionAsync("() => document.documentElement.scrollWidth <= innerWidth");
            await LookTests.HasNoViolationAsync(page.Page, part is null ? [] : [part]);
        }

        await Pictures.TakeAsync(page.Page, $"dashboard-{picture}", part);
    }
}
