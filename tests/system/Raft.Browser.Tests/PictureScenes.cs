using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Raft.Browser.Tests.Cluster;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The pictures in docs/images that no test comes across. Each scene has a new cluster, with a short log.</summary>
[Collection(DashboardTestGroup.Name)]
[Trait("Category", Pictures.Trait)]
public sealed class PictureScenes(Dashboard dashboard)
{
    private static readonly string[] Customers = ["ann", "bob", "carl", "dora"];

    [PictureFact]
    public async Task A_write_an_election_and_logs_that_differ()
    {
        await using var cluster = new DevCluster();
        await using var page = await OpenAsync(cluster, ColorScheme.Light, height: 900);
        await page.Button("Stop time and write a key").ClickAsync();
        await page.Flying("Append entry").First.WaitForAsync();
        var index = await page.Page.Locator("#log-grid td[title*=door]").GetAttributeAsync("data-index");
        await page.StepUntilAsync($"matches yours up to entry {index}.");
        await Expect(page.Page.Locator("#log-grid td[title*=door]")).ToHaveCountAsync(3);
        await TakeAsync(page, "dashboard-light");
        await page.Page.SetViewportSizeAsync(360, 1000);
        await page.Page.ReloadAsync();
        await TakeAsync(page, "dashboard-phone");
        await page.Page.SetViewportSizeAsync(1440, 900);
        await page.Page.ReloadAsync();

        await page.StepUntilAsync("I still lead");
        await page.StartAsync("Crash the leader");
        await page.Button("Restart the node").WaitForAsync();
        await page.StepUntilAsync("Vote for me.");
        await Expect(page.Page.Locator("#headline")).ToContainTextAsync("asks for votes");
        await TakeAsync(page, "dashboard-faults");
        await cluster.RunAsync(slowdown: 3);
        await page.Button("Restart the node").ClickAsync();
        await Expect(page.Page.Locator("#headline")).ToContainTextAsync("3 of 3");

        await page.StartAsync("Replace an uncommitted entry");
        await Expect(page.Page.Locator("#log-grid td.differs.applied")).ToHaveCountAsync(2);
        await page.StepUntilAsync("lost");
        await TakeAsync(page, "dashboard-differs");
    }

    [PictureFact]
    public async Task Five_nodes()
    {
        await using var cluster = new DevCluster(nodes: 5);
        await using var page = await OpenAsync(cluster, ColorScheme.Dark, height: 1215);
        await page.StartAsync("Cut a follower off");
        await Expect(page.Page.Locator("#nodes")).ToContainTextAsync("keeps asking for votes");
        await cluster.PutAsync("door", "open"u8.ToArray());
        await page.StepUntilAsync("I still lead");
        await TakeAsync(page, "dashboard-dark");
    }

    [PictureFact]
    public async Task The_bank_and_its_actors()
    {
        using var bank = new ServiceProcesses(Environment.GetEnvironmentVariable("PICTURES_BANK")!);
        using var http = new HttpClient { BaseAddress = new Uri($"{bank.Urls[0]}/api/accounts/") };
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        foreach (var url in bank.Urls) await ServiceProcesses.ReadyAsync(http, url, patience.Token);
        foreach (var (i, name) in Customers.Index())
        {
            (await http.PutAsync(name, content: null)).EnsureSuccessStatusCode();
            for (var n = i; n < Customers.Length; n++)
                (await http.PostAsJsonAsync($"{name}/deposits", new { amount = 25 * (n + 1) })).EnsureSuccessStatusCode();
        }

        await using var actors = await dashboard.OpenAsync(
            new Uri($"{bank.Urls[0]}/raft/"), new() { ViewportSize = new() { Width = 1280, Height = 780 } });
        actors.Expected = "Failed to load resource";
        await actors.Page.Locator("#busiest a").First.WaitForAsync();
        await Pictures.TakeAsync(actors.Page, "dashboard-overview");
        await actors.GoToAsync("Actors");
        await actors.Page.Locator("#actor-list a", new() { HasText = "carl" }).ClickAsync();
        await actors.Page.Locator("#actor tbody tr").First.WaitForAsync();
        await Pictures.TakeAsync(actors.Page, "actors", "#actors", "#actor-kinds");

        // The bank's page asks all nodes, which a DashboardPage would report.
        var page = await actors.Page.Context.NewPageAsync();
        await page.SetViewportSizeAsync(1100, 860);
        await page.GotoAsync(bank.Urls[0]);
        await page.Locator("#accounts").GetByText("ann").WaitForAsync();
        bank.Kill(2);
        await page.Locator("#nodes .down").WaitForAsync();
        await Pictures.TakeAsync(page, "bank");
    }

    /// <summary>Starts a cluster, and writes some keys in two terms.</summary>
    private async Task<DashboardPage> OpenAsync(DevCluster cluster, ColorScheme colours, int height)
    {
        await cluster.StartAsync();
        await cluster.RunAsync(slowdown: 3);
        for (var i = 1; i <= 7; i++)
        {
            await cluster.PutAsync($"lamp/{i}", "on"u8.ToArray());
            if (i == 4) await cluster.TransferAsync(await cluster.FollowerAsync());
        }

        var page = await dashboard.OpenAsync(
            cluster, new() { ColorScheme = colours, ViewportSize = new() { Width = 1440, Height = height } });
        page.Expected = "50";
        await page.GoToAsync("Faults");
        return page;
    }

    private static async Task TakeAsync(DashboardPage page, string name)
    {
        await page.Entries.First.WaitForAsync();
        await Expect(page.Page.Locator("#log-grid tr:not(.is-silent) .unknown")).ToHaveCountAsync(0);
        await page.Page.EvaluateAsync("() => scrollTo(0, 0)");
        await Pictures.TakeAsync(page.Page, name);
    }
}
