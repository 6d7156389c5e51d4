using Raft.Browser.Tests.Browser;
using Raft.Testing.Services;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The search by the members of a tuple, and by days.</summary>
[Collection(DashboardTestGroup.Name)]
[Trait(Lane.Name, Lane.Soak)]
public sealed class TupleSearchTests(Dashboard dashboard, VisitService service) : IClassFixture<VisitService>
{
    [BrowserFact]
    public async Task Each_row_names_its_member_no_condition_is_dropped_and_a_day_is_a_day()
    {
        await service.VisitAsync();
        await using var page = await dashboard.LoadAsync(new Uri(service.Url, "raft/#/actors/Visit"), options: null);
        var (found, condition) = (page.Page.Locator("#actor-list .key-name"), page.Page.GetByLabel("Condition on At"));
        await page.Page.SelectOptionAsync("#actor-index", "ByCity");
        await Expect(page.Page.Locator("#conditions legend")).ToHaveTextAsync(["City text", "At date and time, UTC"]);

        page.Expected = "status of 400";
        await condition.First.SelectOptionAsync("atLeast");
        await page.Page.GetByLabel("Value of At").First.FillAsync("2026-02-01");
        await page.Button("Search").ClickAsync();
        await Expect(page.Page.Locator("#no-actors")).ToContainTextAsync("a condition on At needs exactly one value of City");
        await Expect(found).ToHaveCountAsync(0);

        await page.Page.GetByLabel("Value of City").First.FillAsync("Oslo");
        await page.Button("Search").ClickAsync();
        await Expect(found).ToHaveTextAsync(["first", "last", "after"]);
        await page.Page.GetByLabel("Value of At").Last.FillAsync("2026-02-01T12:00Z");
        await page.Button("Search").ClickAsync();
        await Expect(found).ToHaveTextAsync(["first"]);
        await LookTests.HasNoViolationAsync(page.Page);

        await condition.First.SelectOptionAsync("is");
        await page.Button("Search").ClickAsync();
        await Expect(found).ToHaveTextAsync(["first", "last"]);
    }
}
