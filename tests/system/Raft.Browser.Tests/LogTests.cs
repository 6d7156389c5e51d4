using Raft.Browser.Tests.Browser;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The log viewer.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class LogTests(Dashboard dashboard)
{
    [BrowserFact]
    public async Task An_entry_shows_its_key_its_value_and_which_nodes_have_applied_it()
    {
        await using var page = await dashboard.OpenViewAsync("Log");
        await dashboard.Cluster.PutAsync("page/entry", "12345"u8.ToArray());

        var cell = page.Page.Locator("#log-grid td.applied[title*=\"put page/entry (5 bytes)\"]");
        await Expect(cell).ToHaveCountAsync(3);
        await Expect(cell.First.Locator(".cell-key")).ToHaveTextAsync("…/entry");
        await cell.First.ClickAsync();

        var entry = page.Page.Locator("#entry");
        await Expect(entry).ToContainTextAsync("put page/entry (5 bytes)");
        await Expect(entry).ToContainTextAsync("Applied onn1, n2, n3");
        await Expect(entry).ToContainTextAsync("Value12345");
        await page.Button("Close").ClickAsync();
        await Expect(entry).ToBeEmptyAsync();
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_log_follows_its_end_and_can_be_read_from_the_beginning()
    {
        for (var i = 0; i < 50; i++) await dashboard.Cluster.PutAsync("page/many", [1]);
        await using var page = await dashboard.OpenViewAsync("Log");
        var position = page.Page.Locator("#log-position");
        await Expect(page.Page.Locator("#log-follow")).ToHaveAttributeAsync("aria-pressed", "true");

        // The slider has no range until the log is drawn.
        await Expect(page.Page.Locator("#log-grid td.applied[title*=\"put page/many\"]").First).ToBeVisibleAsync();
        await position.PressAsync("Home");

        var first = page.Page.Locator("#log-grid td[data-index=\"1\"].applied");
        await Expect(first).ToHaveCountAsync(3);
        await Expect(page.Page.Locator("#log-follow")).ToHaveAttributeAsync("aria-pressed", "false");

        await dashboard.Cluster.PutAsync("page/newest", [1]);
        await page.Button("Follow the end").ClickAsync();
        await Expect(page.Page.Locator("#log-grid td.applied[title*=\"put page/newest\"]")).ToHaveCountAsync(3);
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_log_stays_filled_at_50_writes_a_second()
    {
        await using var page = await dashboard.OpenViewAsync("Log");
        await Expect(page.Entries.First).ToBeVisibleAsync();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        var (dots, cells, ends) = (0, 0, new HashSet<int>());

        for (var tick = 0; tick < 50 && await pace.WaitForNextTickAsync(); tick++)
        {
            await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => dashboard.Cluster.PutAsync("page/busy", [1])));
            var seen = await page.Page.Locator("#log-grid td").EvaluateAllAsync<int[]>(
                "all => [all.filter(cell => cell.matches('.unknown')).length, all.length, Number(all.at(-1).dataset.index)]");
            (dots, cells) = (dots + seen[0], cells + seen[1]);
            ends.Add(seen[2]);
        }

        Assert.True(ends.Count > 2, "The log does not follow its end.");
        Assert.True(dots < cells / 20, $"{dots} of {cells} cells were not loaded.");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_log_goes_to_an_index_and_is_there_after_a_reload()
    {
        for (var i = 0; i < 50; i++) await dashboard.Cluster.PutAsync("page/many", [1]);
        await using var page = await dashboard.OpenViewAsync("Log");
        var (index, cells) = (page.Page.Locator("#log-index"), page.Page.Locator("#log-grid td[data-index=\"12\"].applied"));

        await index.FillAsync("9,000,000");
        await index.PressAsync("Enter");
        await Expect(page.Page.Locator("#log-answer")).ToContainTextAsync("The log has no index “9,000,000”");
        await index.FillAsync("12");
        await index.PressAsync("Enter");
        await Expect(cells).ToHaveCountAsync(3);

        await page.Page.ReloadAsync();
        await Expect(cells).ToHaveCountAsync(3);
        await Expect(page.Page.Locator("#entry h3")).ToHaveTextAsync("Entry 12");
    }
}
