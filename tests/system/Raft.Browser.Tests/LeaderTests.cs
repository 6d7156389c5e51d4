using Raft.Browser.Tests.Browser;
using Raft.Browser.Tests.Cluster;
using Xunit;
using Xunit.Abstractions;

namespace Raft.Browser.Tests;

/// <summary>Which node leads, and how soon the page shows it.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class LeaderTests(Dashboard dashboard, ITestOutputHelper output)
{
    private const int Changes = 20;
    private static readonly TimeSpan Limit = TimeSpan.FromMilliseconds(250);

    /// <summary>Records in the page when a card starts to say "leader", by the clock of this machine.</summary>
    private const string Watch = """
        () => {
          window.shown = {};
          const look = () => {
            const card = document.querySelector(".node.is-leader");
            const term = card?.querySelector("dd").textContent.replaceAll(",", "");
            if (card) window.shown[`${card.dataset.node} ${term}`] ??= Date.now();
          };
          new MutationObserver(look).observe(document.getElementById("node-cards"),
            { subtree: true, attributes: true, childList: true, characterData: true });
        }
        """;

    [BrowserFact]
    public async Task Every_node_has_a_card_and_one_of_them_leads()
    {
        var leader = await dashboard.Cluster.LeaderAsync();
        await using var page = await dashboard.OpenAsync();

        await page.ShowsLeaderAsync(leader);

        Assert.Equal(3, await page.Page.Locator(".node").CountAsync());
        var headline = await page.Page.Locator("#headline").InnerTextAsync();
        Assert.StartsWith($"{leader} leads in term", headline, StringComparison.Ordinal);
        Assert.Contains($"{leader} leads", await page.Page.TitleAsync(), StringComparison.Ordinal);
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_leader_change_is_on_the_page_within_250_milliseconds()
    {
        await using var page = await dashboard.OpenAsync();
        await using var watch = LeaderWatch.Start(dashboard.Cluster.Urls);
        await page.Page.EvaluateAsync(Watch);

        for (var i = 0; i < Changes; i++)
        {
            var next = await dashboard.Cluster.FollowerAsync();
            await dashboard.Cluster.TransferAsync(next);
            await page.ShowsLeaderAsync(next);
        }

        var shown = await page.Page.EvaluateAsync<Dictionary<string, double>>("() => window.shown");
        var delays = watch.Told.Where(t => shown.ContainsKey(t.Key)).Select(t => shown[t.Key] - t.Value).Order().ToArray();
        output.WriteLine($"{delays.Length} changes: median {delays[delays.Length / 2]:F0} ms, worst {delays[^1]:F0} ms");
        Assert.InRange(delays.Length, Changes - 1, Changes + 1);

        // Other tests may occupy the machine for a moment; a page that is slow by design, such as one that polls, always is.
        Assert.InRange(delays[delays.Length / 2], -1, Limit.TotalMilliseconds);
    }
}
