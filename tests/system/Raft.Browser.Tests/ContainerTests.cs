using Raft.Browser.Tests.Browser;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>
/// The page of docker-compose.yml. <c>tests/system/containers/run page</c> starts the containers and runs this.
/// </summary>
[Trait(Lane.Name, Lane.Soak)]
public sealed class ContainerTests
{
    /// <summary>What the gateway has printed.</summary>
    internal static readonly string? Address = Environment.GetEnvironmentVariable("CONTAINERS_ADDRESS");

    private static readonly string? Link = Environment.GetEnvironmentVariable("CONTAINERS_LINK");

    [ContainerFact]
    public async Task The_page_names_the_container_of_the_leader_and_shows_the_election_after_docker_pause()
    {
        await using var visitor = await Visitor.StartAsync();
        await using var view = await visitor.OpenAsync(Address!);
        view.Expected = "status of 503";
        await Expect(view.Page.Locator("#headline")).ToContainTextAsync("3 of 3 nodes take part");
        await LogsInAsync(visitor);
        await Expect(view.Entries.Filter(new() { HasText = "command" })).Not.ToHaveCountAsync(0);
        Assert.DoesNotContain("colour", await view.Page.InnerHTMLAsync("#log-grid"), StringComparison.Ordinal);
        await Pictures.TakeAsync(view.Page, "page-status");
        var (leader, term) = ((await view.Leader.GetAttributeAsync("data-node"))!, await view.TermAsync());
        var container = await view.Card(leader).Locator(".host code").InnerTextAsync();

        await ChildProcess.ExpectAsync(["docker", "pause", container]);
        try
        {
            await Expect(view.Card(leader).Locator(".role")).ToHaveTextAsync("unreachable");
            await Expect(view.Page.Locator("#headline")).ToContainTextAsync("2 of 3 nodes take part");
            Assert.True(await view.TermAsync() > term);
            await view.Page.ReloadAsync();
            await Expect(view.Card(leader).Locator(".host")).ToHaveTextAsync($"Container {container}");
            await Expect(view.Page.Locator("#event-list")).ToContainTextAsync($"{leader} does not answer");
            await view.Entries.First.WaitForAsync();
            await Pictures.TakeAsync(view.Page, "page-paused");
        }
        finally
        {
            await ChildProcess.ExpectAsync(["docker", "unpause", container]);
        }

        await Expect(view.Page.Locator("#headline")).ToContainTextAsync("3 of 3 nodes take part");
    }

    private static async Task LogsInAsync(Visitor visitor)
    {
        await using var page = await visitor.OpenAsync(Link!);
        await page.Page.FillAsync("#key", "colour");
        await page.Page.FillAsync("#value", "red");
        await page.Button("Create").ClickAsync();
        var second = await Visitor.NewTabAsync(page);
        await Expect(second.Locator("#keys")).ToContainTextAsync("colour");
        await second.ClickAsync("#navigation [href='#/log']");
        await Expect(second.Locator("#log-grid")).ToContainTextAsync("colour");
        await Pictures.TakeAsync(second, "page-login");
    }
}

/// <summary>A test that needs the containers of <c>tests/system/containers/run</c>.</summary>
public sealed class ContainerFactAttribute : FactAttribute
{
    public ContainerFactAttribute()
    {
        if (ContainerTests.Address is null) Skip = "tests/system/containers/run page runs this test.";
    }
}
