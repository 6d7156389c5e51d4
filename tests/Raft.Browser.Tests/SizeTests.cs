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
    [BrowserFact]
    public async Task Three_nodes_have_cards_and_pass_the_checks_of_axe()
    {
        try
        {
            await LooksRightAsync(dashboard.Cluster, "li.node");
        }
        finally
        {
            await dashboard.HealAsync();
        }
    }

    [BrowserTheory]
    [InlineData(5)]
    [InlineData(9)]
    public async Task More_nodes_have_a_table_and_pass_the_checks_of_axe(int nodes)
    {
        await using var cluster = new DevCluster(nodes);
        await cluster.StartAsync();

        await LooksRightAsync(cluster, "tr.node");
    }

    private async Task LooksRightAsync(DevCluster cluster, string node)
    {
        // Slow nodes keep their leader on a busy machine, too.
        await cluster.RunAsync(slowdown: 5);
        await using var page = await dashboard.OpenAsync(cluster, new() { ReducedMotion = ReducedMotion.Reduce });
        page.Expected = "50";
        await Expect(page.Page.Locator(node)).ToHaveCountAsync(cluster.Urls.Count);
        await BreakAsync(cluster, page);

        foreach (var width in new[] { 1440, 360 })
        {
            await page.ResizeAsync(width);
            await page.Page.Locator("#events").ScrollIntoViewIfNeededAsync();
            await Expect(page.Button("Step")).ToBeInViewportAsync(new() { Ratio = 1 });
            foreach (var colours in new[] { ColorScheme.Light, ColorScheme.Dark })
            {
                await page.Page.EmulateMediaAsync(new() { ColorScheme = colours });
                await LookTests.HasNoViolationAsync(page.Page, "#faults", "#story", "#network", "#log", "#nodes", "#events");
            }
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
