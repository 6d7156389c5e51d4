using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Raft.ReplicatedActors.Workflows;
using Raft.Testing.Services;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The view of workflows.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class WorkflowTests(Dashboard dashboard, WorkflowService service) : IClassFixture<WorkflowService>
{
    private const string Markup = "<img src=x>/a&id=b";

    [BrowserFact]
    public async Task A_paused_workflow_is_shown_as_text_and_is_cancelled_forced_or_resumed_after_a_confirmation()
    {
        await service.PauseAsync("mended");
        await service.MendAsync("mended");
        await service.PauseAsync(Markup, Markup);
        await using var page = await dashboard.OpenAsync(new Uri(service.Url, "ops/"));
        var (steps, answer) = (page.Page.Locator("#workflow-steps"), page.Page.Locator("#workflow-answer"));
        async Task OrderAsync(string button, string effect)
        {
            await page.Button(button).ClickAsync();
            await Expect(page.Page.Locator("#confirm-text")).ToContainTextAsync(effect);
            await page.Page.ClickAsync("#confirm-yes");
        }

        await page.Button("List them").ClickAsync();
        await page.Page.Locator("#workflow-list a", new() { HasText = Markup }).ClickAsync();
        await Expect(steps).ToContainTextAsync($"No paper for {Markup}.");
        Assert.Equal(0, await page.Page.Locator("main img").CountAsync());

        await OrderAsync("Cancel …", "A paused workflow stays paused.");
        await Expect(answer).ToContainTextAsync("Resume it to try that again before it is undone, or force the cancellation");
        await OrderAsync("Force the cancellation …", "neither repeated nor undone");
        await Expect(steps).ToContainTextAsync("undo: step refund");
        await service.BecomesAsync(Markup, WorkflowStatus.Undone);

        await OrderAsync("Resume all paused …", "runs again");
        await Expect(answer).ToContainTextAsync("Resumed");
        await service.WaitsAsync("mended");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_actor_of_a_workflow_leads_to_its_steps_which_have_no_buttons_without_changes()
    {
        await service.PauseAsync("viewed");
        await service.MendAsync("viewed");
        await service.Workflows.ResumeAsync("Checkout", "viewed");
        await service.WaitsAsync("viewed");
        await service.Actors.GetWorkflow<Purchase>("viewed").SignalAsync(new Refill());
        await using var page = await dashboard.LoadAsync(new Uri(service.Url, "raft/#/actors/Checkout/viewed"), options: null);

        await page.Page.GetByRole(AriaRole.Link, new() { Name = "Show the steps of this workflow" }).ClickAsync();

        await Expect(page.Page.Locator("#workflow-steps tr", new() { HasText = "receive Signature" }))
            .ToContainTextAsync("until");
        await Expect(page.Page.Locator(".workflow-facts")).ToContainTextAsync("Unread signalRefill {}");
        await Expect(page.Page.Locator("#workflow-list a[aria-current]")).ToContainTextAsync("running");
        await Expect(page.Page.Locator("#workflows button:visible")).ToHaveTextAsync(["Refresh"]);
        await LookTests.HasNoViolationAsync(page.Page);
        await page.ResizeAsync(390);
        await service.Actors.GetWorkflow<Purchase>("viewed").SignalAsync(new Signature("ann"));
        await Expect(page.Page.Locator("#workflow-list a[aria-current]")).ToContainTextAsync("done");
    }
}
