using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>A gateway's status view and its login links.</summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class GatewayPageTests : IDisposable
{
    private readonly TempFolder _data = new();
    private readonly int _port = RaftProcess.FreePorts(4);

    public void Dispose() => _data.Dispose();

    [BrowserFact]
    public async Task Anybody_sees_the_cluster_and_the_link_logs_in_once_for_all_tabs()
    {
        await using var node = await RaftProcess.StartAsync("listens on", ["node"], Variables(_port + 2, isNode: true));
        await using var gateway = await RaftProcess.StartAsync("Log in at", ["gateway"], Variables(_port, isNode: false));
        await using var visitor = await Visitor.StartAsync();
        var link = await NewLinkAsync();
        await using var view = await visitor.OpenAsync(Regex.Match(gateway.Output, @"See the cluster at (\S+)").Groups[1].Value);
        await Expect(view.Leader.Locator(".host code")).ToHaveTextAsync(Dns.GetHostName());

        await using var page = await visitor.OpenAsync(link);
        page.Expected = "Failed to load resource";
        await page.Page.FillAsync("#key", "colour");
        await page.Button("Create").ClickAsync();
        Assert.Equal($"https://localhost:{_port}/", page.Page.Url);
        await page.GoToAsync("Log");
        await Expect(page.Page.Locator("#log-grid")).ToContainTextAsync("colour");
        await page.GoToAsync("Overview");

        await ShowsNoKeyAsync(view);
        await LogsOutAllTabsAsync(page);
        await page.Page.GotoAsync(link);
        await Expect(page.Page.Locator("#login-answer")).ToContainTextAsync("This login link has been used");

        await page.Page.GotoAsync(await NewLinkAsync());
        await page.Button("Log out root (admin)").ClickAsync();

        var root = (await File.ReadAllTextAsync(_data.File("certs/root-token"))).Trim();
        await page.Page.FillAsync("#token", root);
        await page.Button("Log in").ClickAsync();
        await page.Leader.WaitForAsync();
        Assert.DoesNotContain(root, await page.Page.Context.StorageStateAsync(), StringComparison.Ordinal);
        await LogsOutAllTabsAsync(page);

        await using var ofAspire = await visitor.OpenAsync($"https://localhost:{_port}/#token={root}");
        await ofAspire.Leader.WaitForAsync();
        Assert.Equal($"https://localhost:{_port}/", ofAspire.Page.Url);
    }

    private async Task<string> NewLinkAsync()
    {
        var (exitCode, output) = await RaftProcess.RunAsync(["token", "link"], Variables(_port, isNode: false));
        Assert.True(exitCode == 0, output);
        return Regex.Match(output, @"https://\S+").Value;
    }

    private async Task ShowsNoKeyAsync(DashboardPage view)
    {
        await Expect(view.Views).ToHaveTextAsync(["Overview", "Log"]);
        await view.Entries.Filter(new() { HasText = "command" }).Last.ClickAsync();
        await Expect(view.Page.Locator("#entry")).ToContainTextAsync("a command of the state machine");
        Assert.DoesNotContain("colour", await view.Page.InnerHTMLAsync("#log-grid, #entry"), StringComparison.Ordinal);
        await Expect(view.Page.Locator("#token, #store:visible, .node button")).ToHaveCountAsync(0);
        await Expect(view.Page.Locator("#secure-page")).ToHaveAttributeAsync("href", $"https://localhost:{_port}/");
        await LookTests.HasNoViolationAsync(view.Page);
    }

    private static async Task LogsOutAllTabsAsync(DashboardPage page)
    {
        var second = await Visitor.NewTabAsync(page);
        await Expect(second.Locator("#keys")).ToContainTextAsync("colour");

        await second.ClickAsync("#log-out");

        foreach (var tab in (IPage[])[second, page.Page]) await Expect(tab.Locator("#login")).ToBeVisibleAsync();
        Assert.Equal(0, await page.Page.EvaluateAsync<int>("() => sessionStorage.length + localStorage.length"));
        await second.CloseAsync();
    }

    private Dictionary<string, string> Variables(int http, bool isNode) => new()
    {
        ["RAFT_CERTS"] = _data.File("certs"),
        ["RAFT_CERTS_AUTO"] = "1",
        ["RAFT_HTTPS"] = "1",
        ["RAFT_STATUS_VIEW"] = "1",
        ["RAFT_HTTP"] = $"localhost:{http}",
        ["RAFT_NODE"] = $"https://localhost:{http}",
        ["RAFT_REMOTE"] = $"127.0.0.1:{http + 1}",
        ["RAFT_NODE_ID"] = "n1",
        ["RAFT_DATA"] = _data.File("n1"),
        [isNode ? "RAFT_MEMBERS" : "RAFT_SEED_NODES"] = $"{(isNode ? "n1=" : "")}127.0.0.1:{_port + 3}",
    };
}
