using Deque.AxeCore.Commons;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>Accessibility: axe-core's rules in both colour schemes and at the width of a phone.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class LookTests(Dashboard dashboard)
{
    public static TheoryData<string, ColorScheme, int, int> Looks => new()
    {
        { "light", ColorScheme.Light, 1280, 1200 },
        { "phone", ColorScheme.Light, 360, 1200 },
    };

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public Task It_passes_the_checks_of_axe_and_fits_its_window() => LooksRightAsync("dark", ColorScheme.Dark, 1280, 1200);

    [BrowserTheory]
    [MemberData(nameof(Looks))]
    [Trait(Lane.Name, Lane.Soak)]
    public Task It_does_so_in_the_other_looks(string name, ColorScheme colours, int width, int height) =>
        LooksRightAsync(name, colours, width, height);

    private async Task LooksRightAsync(string name, ColorScheme colours, int width, int height)
    {
        await dashboard.Cluster.PutAsync($"page/{new string('x', 300)}", [0]);
        await using var page = await dashboard.OpenAsync(new()
        {
            ColorScheme = colours,
            ViewportSize = new() { Width = width, Height = height },
            ReducedMotion = ReducedMotion.Reduce,
        });
        await Expect(page.Page.Locator("#keys button").First).ToBeVisibleAsync();
        await page.Page.Locator("#samples summary").ClickAsync();
        await FitsAsync();

        // The overview has shown the other panels of these views, and axe is slow.
        await page.GoToAsync("Keys");
        await FitsAsync("#story", "#transaction");
        await page.GoToAsync("Locks");
        await FitsAsync("#locks", "#leases");
        await page.GoToAsync("Faults");
        await page.Entries.Last.ClickAsync();
        await Expect(page.Page.Locator("#entry h3")).ToBeVisibleAsync();
        await FitsAsync("#faults", "#network", "#log");

        await page.Button("What am I looking at?").ClickAsync();
        await HasNoViolationAsync(page.Page);
        await page.Page.Keyboard.PressAsync("Escape");
        await page.Page.Locator(".node:not(.is-leader) button").First.ClickAsync();
        await HasNoViolationAsync(page.Page);

        async Task FitsAsync(params string[] parts)
        {
            await HasNoViolationAsync(page.Page, parts);
            Assert.True(await page.OverflowAsync() <= 0, $"{page.Page.Url} is too wide: {name}.");
        }
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task It_works_below_any_path_of_a_reverse_proxy()
    {
        var home = dashboard.Cluster.Url.ToString();
        await using var page = await dashboard.OpenAsync();
        await page.Page.RouteAsync($"{home}below/**", route => route.ContinueAsync(new()
        {
            Url = route.Request.Url.Replace($"{home}below/", home, StringComparison.Ordinal),
        }));

        await page.Page.GotoAsync($"{home}below/");
        await page.GoToAsync("Faults");

        await Expect(page.Leader).ToBeVisibleAsync();
        await Expect(page.Page.Locator("#faults")).ToBeVisibleAsync();
        await Expect(page.Entries.First).ToBeVisibleAsync();
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_choice_of_colours_outlives_the_page()
    {
        await using var page = await dashboard.OpenAsync(new() { ColorScheme = ColorScheme.Light });
        var button = page.Page.Locator("#theme");
        await button.ClickAsync();
        await button.ClickAsync();
        await Expect(button).ToHaveTextAsync("Colours: dark");

        await page.Page.ReloadAsync();

        await Expect(button).ToHaveTextAsync("Colours: dark");
        await Expect(page.Page.Locator("body")).ToHaveCSSAsync("background-color", "rgb(16, 19, 24)");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_documentation_of_the_API_leads_back_to_the_dashboard()
    {
        await using var page = await dashboard.LoadAsync(new Uri(dashboard.Cluster.Url, "docs"), options: null);
        await HasNoViolationAsync(page.Page, "body > nav");

        await page.Page.GetByRole(AriaRole.Link, new() { Name = "Back to the dashboard" }).ClickAsync();

        await Expect(page.Leader).ToBeVisibleAsync();
    }

    /// <summary>Runs axe on the page, or only on the parts with these selectors, which is faster.</summary>
    internal static async Task HasNoViolationAsync(IPage page, params string[] parts)
    {
        var options = new AxeRunOptions { ResultTypes = [ResultType.Violations] };
        var result = parts.Length == 0
            ? await page.RunAxe(options)
            : await page.RunAxe(new AxeRunContext { Include = [.. parts.Select(part => new AxeSelector(part))] }, options);
        var violations = result.Violations.Select(v => $"{v.Help}: {string.Join("; ", v.Nodes.Take(3).Select(n => n.Html))}");
        Assert.True(result.Violations.Length == 0, string.Join('\n', violations));
    }
}
