using Microsoft.Playwright;

namespace Raft.Browser.Tests.Browser;

/// <summary>A browser for a test that brings its own cluster.</summary>
internal sealed class Visitor(IPlaywright playwright, IBrowser browser) : IAsyncDisposable
{
    private const float Patience = 60_000;

    public static async Task<Visitor> StartAsync()
    {
        Assertions.SetDefaultExpectTimeout(Patience);
        var playwright = await Playwright.CreateAsync();
        return new Visitor(playwright, await Chromium.StartAsync(playwright));
    }

    /// <summary>Opens a page with a new profile. It accepts a warning about the certificate only for https.</summary>
    public async Task<DashboardPage> OpenAsync(string url)
    {
        var home = new Uri(url);
        var context = await browser.NewContextAsync(new()
        {
            IgnoreHTTPSErrors = home.Scheme == Uri.UriSchemeHttps,
            ReducedMotion = ReducedMotion.Reduce,
            ViewportSize = new() { Width = 1280, Height = 900 },
        });
        context.SetDefaultTimeout(Patience);
        var page = new DashboardPage(context, await context.NewPageAsync(), home);
        await page.Page.GotoAsync(url);
        return page;
    }

    /// <summary>Opens the address of a page in a new tab.</summary>
    public static async Task<IPage> NewTabAsync(DashboardPage page)
    {
        var tab = await page.Page.Context.NewPageAsync();
        await tab.GotoAsync(page.Page.Url);
        return tab;
    }

    public async ValueTask DisposeAsync()
    {
        await browser.DisposeAsync();
        playwright.Dispose();
    }
}
