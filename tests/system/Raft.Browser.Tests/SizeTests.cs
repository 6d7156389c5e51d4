using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Raft.Browser.Tests.Cluster;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>Small and large clusters in the middle of an experiment, in narrow and wide windows, dark and light.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class SizeTests(Dashboard dashboard)
{
    private static readonly (int Width, ColorScheme Colours)[] AllLooks =
        [(1440, ColorScheme.Light), (1440, ColorScheme.Dark), (360, ColorScheme.Light), (360, ColorScheme.Dark)];

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public Task Three_nodes_have_cards_and_pass_the_checks_of_axe() => CardsLookRightAsync((360, ColorScheme.Light));

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public Task More_nodes_have_a_table_and_pass_the_checks_of_axe() => TableLooksRightAsync(5, (1440, ColorScheme.Light));

    [BrowserTheory]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(9)]
    [Trait(Lane.Name, Lane.Soak)]
    public Task Each_size_passes_them_in_all_looks(int nodes) =>
        nodes == 3 ? CardsLookRightAsync(AllLooks) : TableLooksRightAsync(nodes, AllLooks);

    private async Task CardsLookRightAsync(params (int Width, ColorScheme Colours)[] looks)
    {
        try
        {
            await LooksRightAsync(dashboard.Cluster, "li.node", looks);
        }
        finally
        {
            await dashboard.HealAsync();
        }
    }

    private async Task TableLooksRightAsync(int nodes, params (int Width, ColorScheme Colours)[] looks)
    {
        await using var cluster = new DevCluster(nodes);
        await cluster.StartAsync();

        await LooksRightAsync(cluster, "tr.node", looks);
    }

    private async Task LooksRightAsync(DevCluster cluster, string node, (int Width, ColorScheme Colours)[] looks)
    {
        // Slow nodes keep their leader on a busy machine, too.
        await cluster.RunAsync(slowdown: 5);
        await using var page = await dashboard.OpenAsync(cluster, new() { ReducedMotion = ReducedMotion.Reduce });
        page.Expected = "50";
        await page.GoToAsync("Faults");
        await Expect(page.Page.Locator(node)).ToHaveCountAsync(cluster.Urls.Count);
        await BreakAsync(cluster, page);

        foreach (var (width, colours) in looks)
        {
            await page.ResizeAsync(width);
            await page.Page.Locator("#events").ScrollIntoViewIfNeededAsync();
            await Expect(page.Button("Step")).ToBeInViewportAsync(new() { Ratio = 1 });
            await page.Page.EmulateMediaAsync(new() { ColorScheme = colours });
            await LookTests.HasNoViolationAsync(page.Page, "#faults", "#story", "#network", "#log", "#nodes", "#events");
        }
    }

    /// <summary>Leaves a paused node behind, with a cut link, messages on their way, and an open entry.</summary>
    private static async Task BreakAsync(DevCluster cluster, DashboardPage page)
    {
        var follower = await cluster.FollowerAsync();
        await page.Button($"Pause {follower}").ClickAsync();
        await Expect(page.Card(follower)).ToContainTextAsync("paused");
        await cluster.CutAsync(await cluster.LeaderAsync(), follower);
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => cluster.PutAsync("page/size", "large"u8.ToArray())));
        await Expect(page.Page.Locator(".log-note", new() { HasText = ", paused" })).ToContainTextAsync("ends at ");
        await page.StepUntilAsync("lost");
        await page.Page.Locator("#log-grid td[title*=\"page/size\"]").Last.ClickAsync();
        await Expect(page.Page.Locator(".entry-value dd")).ToHaveTextAsync("large");
    }
}
