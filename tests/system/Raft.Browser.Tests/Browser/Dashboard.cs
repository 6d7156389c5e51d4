using Microsoft.Playwright;
using Raft.Browser.Tests.Cluster;
using Xunit;

namespace Raft.Browser.Tests.Browser;

/// <summary>One cluster and one browser, which the tests of the page share.</summary>
public sealed class Dashboard : IAsyncLifetime
{
    private const float Patience = 60_000;

    private IPlaywright? _playwright;
    private IBrowser? _browser;

    internal DevCluster Cluster { get; } = new();

    public async Task InitializeAsync()
    {
        if (Chromium.Path is null) return;
        Assertions.SetDefaultExpectTimeout(Patience);
        var cluster = Cluster.StartAsync();
        _playwright = await Playwright.CreateAsync();
        _browser = await Chromium.StartAsync(_playwright);
        await cluster;
    }

    public async Task DisposeAsync()
    {
        if (_browser is not null) await _browser.DisposeAsync();
        _playwright?.Dispose();
        await Cluster.DisposeAsync();
    }

    /// <summary>Lets the next test start in real time and without faults.</summary>
    internal async Task HealAsync()
    {
        if (Chromium.Path is null) return;
        await Cluster.HealAsync();
        await Cluster.RunAsync(slowdown: 1);
        await using var page = await OpenAsync();
        await Assertions.Expect(page.Page.Locator("#headline")).ToContainTextAsync("3 of 3 nodes take part");
    }

    /// <summary>Opens the page of the shared cluster and waits until it shows a leader.</summary>
    internal Task<DashboardPage> OpenAsync(BrowserNewContextOptions? options = null) => OpenAsync(Cluster, options);

    /// <summary>Opens the page of the shared cluster, and goes to a view once it shows a leader.</summary>
    internal async Task<DashboardPage> OpenViewAsync(string view, BrowserNewContextOptions? options = null)
    {
        var page = await OpenAsync(options);
        await page.GoToAsync(view);
        return page;
    }

    /// <summary>Opens the page of a cluster and waits until it shows a leader.</summary>
    internal Task<DashboardPage> OpenAsync(
        DevCluster cluster, BrowserNewContextOptions? options = null, Func<IBrowserContext, Task>? before = null) =>
        OpenAsync(cluster.Url, options, before);

    /// <summary>Opens a dashboard and waits until it shows a leader, or that all groups of a service have one.</summary>
    /// <param name="url">The URL of the page.</param>
    /// <param name="options">The options of the browser; null for the defaults.</param>
    /// <param name="before">Prepares the browser; null for nothing.</param>
    internal async Task<DashboardPage> OpenAsync(
        Uri url, BrowserNewContextOptions? options = null, Func<IBrowserContext, Task>? before = null)
    {
        var page = await LoadAsync(url, options, before);
        try
        {
            await page.Page.Locator(".node.is-leader:visible, #summary[data-look=well]:visible").WaitForAsync();
            return page;
        }
        catch (TimeoutException)
        {
            // The disposal reports the errors of the console, which say why.
            await page.DisposeAsync();
            throw;
        }
    }

    /// <summary>Opens a dashboard, whatever it shows.</summary>
    internal async Task<DashboardPage> LoadAsync(
        Uri url, BrowserNewContextOptions? options, Func<IBrowserContext, Task>? before = null)
    {
        // Without a graphics card, drawing the countdowns in each frame takes most of a processor.
        var context = await _browser!.NewContextAsync(options ?? new() { ReducedMotion = ReducedMotion.Reduce });
        context.SetDefaultTimeout(Patience);
        if (before is not null) await before(context);
        var page = new DashboardPage(context, await context.NewPageAsync(), url);
        await page.Page.GotoAsync(url.ToString());
        return page;
    }
}

/// <summary>Tests that share a cluster run one after the other.</summary>
[CollectionDefinition(Name)]
public sealed class DashboardTestGroup : ICollectionFixture<Dashboard>
{
    public const string Name = "Dashboard";
}
