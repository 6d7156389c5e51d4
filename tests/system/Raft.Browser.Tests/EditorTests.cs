using Raft.Browser.Tests.Browser;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>The editor overwrites nothing unseen, and drops nothing unasked.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class EditorTests(Dashboard dashboard)
{
    [BrowserFact]
    public async Task Unsaved_text_is_dropped_only_after_a_question()
    {
        await dashboard.Cluster.PutAsync("draft/other", "other"u8.ToArray());
        await using var page = await OpenKeyAsync("draft/own", "saved");
        var (value, other) = (page.Page.Locator("#value"), page.Page.Locator("#keys button", new() { HasText = "draft/other" }));
        await value.FillAsync("typed");
        Func<Task>[] ways =
        [
            () => other.ClickAsync(), () => page.Button("New key").ClickAsync(), () => page.Button("Reload").ClickAsync(),
            () => page.Page.EvaluateAsync("location.hash = '#/keys/draft/other'"),
        ];

        foreach (var leave in ways)
        {
            await leave();
            await page.Button("Cancel").ClickAsync();
            await page.Page.WaitForFunctionAsync("() => location.hash === '#/keys/draft/own'");
            await Expect(value).ToHaveValueAsync("typed");
        }

        await other.ClickAsync();
        await page.Button("Discard changes").ClickAsync();
        await Expect(value).ToHaveValueAsync("other");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_conflict_shows_the_other_expiry_and_a_difference_at_the_end_of_a_long_value()
    {
        var start = new string('x', 5000);
        await using var page = await OpenKeyAsync("long/a", $"{start}old");
        await page.Page.FillAsync("#value", $"{start}mine");

        await dashboard.Cluster.PutAsync("long/a", $"{start}theirs", ttl: "1h");

        await Expect(page.Page.Locator("#conflict mark"))
            .ToHaveTextAsync(["theirs", "Expires after 3600s", "mine", "Never expires"]);
        await page.Page.Locator("#conflict").ScrollIntoViewIfNeededAsync();
        await Expect(page.Page.Locator("#theirs mark")).ToBeInViewportAsync();
        await LookTests.HasNoViolationAsync(page.Page, "#store");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_conflict_belongs_to_its_key_and_ends_with_another_name()
    {
        await dashboard.Cluster.PutAsync("named/a", "first"u8.ToArray());
        await dashboard.Cluster.PutAsync("named/b", "second"u8.ToArray());
        await using var page = await dashboard.OpenViewAsync("Keys");
        page.Expected = "412";
        await page.Page.FillAsync("#value", "mine");

        foreach (var (key, theirs) in new[] { ("named/a", "first"), ("named/b", "second") })
        {
            await page.Page.FillAsync("#key", key);
            await Expect(page.Page.Locator("#conflict")).ToBeHiddenAsync();
            await page.Button("Create").ClickAsync();
            await Expect(page.Page.Locator("#store-answer")).ToHaveTextAsync("Nothing was written.");
            await Expect(page.Page.Locator("#theirs")).ToHaveTextAsync(theirs);
        }
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_refused_deletion_offers_to_delete_what_it_shows()
    {
        await using var page = await OpenKeyAsync("doomed/a", "old");
        page.Expected = "412";
        await page.Button("Delete …").ClickAsync();
        await dashboard.Cluster.PutAsync("doomed/a", "new"u8.ToArray());

        await page.Button("Delete key").ClickAsync();

        await Expect(page.Page.Locator("#store-answer")).ToHaveTextAsync("Nothing was deleted.");
        await Expect(page.Page.Locator("#theirs")).ToHaveTextAsync("new");
        await page.Button("Delete it anyway").ClickAsync();
        await Expect(page.Page.Locator("#no-keys")).ToHaveTextAsync("No key starts with “doomed/”.");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_lost_answer_is_unknown_and_a_repetition_gets_the_answer_of_the_first_write()
    {
        await using var page = await OpenKeyAsync("lost/a", "old");
        var answer = page.Page.Locator("#store-answer");
        await page.LoseNextAnswerAsync("**/api/kv/lost*");
        await page.Page.FillAsync("#value", "mine");

        await page.Button("Save").ClickAsync();
        await Expect(answer).ToContainTextAsync("it is unknown whether this was done");
        await Expect(answer).Not.ToContainClassAsync("problem");
        Assert.Equal("mine", await dashboard.Cluster.GetAsync("lost/a"));

        await page.Button("Save").ClickAsync();
        await Expect(answer).ToContainTextAsync("lost/a was written");
        await Expect(page.Page.Locator("#conflict")).ToBeHiddenAsync();
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_repeated_deletion_says_that_the_key_was_written_again_since()
    {
        await using var page = await OpenKeyAsync("flag/a", "old");
        var answer = page.Page.Locator("#store-answer");
        await page.LoseNextAnswerAsync("**/api/kv/flag*");
        await page.Button("Delete …").ClickAsync();
        await page.Button("Delete key").ClickAsync();
        await Expect(answer).ToContainClassAsync("is-unknown");
        await dashboard.Cluster.PutAsync("flag/a", "again"u8.ToArray());

        await page.Button("Delete …").ClickAsync();
        await page.Button("Delete key").ClickAsync();

        await Expect(answer).ToHaveTextAsync("flag/a was deleted earlier, and has been written again since.");
        await Expect(page.Page.Locator("#theirs")).ToHaveTextAsync("again");
        await page.Button("Delete it anyway").ClickAsync();
        await Expect(answer).ToHaveTextAsync("flag/a was deleted.");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_editor_shows_a_deletion_while_a_save_is_unknown_and_after_its_repetition()
    {
        await using var page = await OpenKeyAsync("unsure/a", "old");
        var (answer, conflict) = (page.Page.Locator("#store-answer"), page.Page.Locator("#conflict-text:visible"));
        await page.LoseNextAnswerAsync("**/api/kv/unsure*");
        await page.Page.FillAsync("#value", "mine");
        await page.Button("Save").ClickAsync();
        await Expect(answer).ToContainClassAsync("is-unknown");

        await dashboard.Cluster.DeleteAsync("unsure/a");

        await Expect(conflict).ToContainTextAsync("This key no longer exists");
        await Expect(answer).ToContainClassAsync("is-unknown");
        await page.Button("Save").ClickAsync();
        await Expect(answer).ToContainTextAsync(", and has been deleted since.");
        await Expect(conflict).ToContainTextAsync("This key no longer exists");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Unsaved_text_outlasts_the_end_of_a_token()
    {
        using var data = new TempFolder();
        var url = new Uri($"https://localhost:{RaftProcess.FreePorts(1)}/");
        Dictionary<string, string> root = new() { ["RAFT_CERTS"] = data.File("certs"), ["RAFT_NODE"] = $"{url}" };
        await using var cluster = await RaftProcess.StartAsync(
            "Requests need a token",
            ["dev", "--nodes", "1", "--data", data.Path, "--port", $"{url.Port}"],
            new() { ["RAFT_HTTPS"] = "1" });
        var ann = (await RaftProcess.RunAsync(["token", "create", "ann", "--role", "write"], root)).Output.Split('\n')
            .Single(line => line.StartsWith("raft_", StringComparison.Ordinal));
        await using var page = await dashboard.LoadAsync(new Uri(url, $"#token={ann}"), new() { IgnoreHTTPSErrors = true });
        page.Expected = "Failed to load resource";
        await page.Leader.WaitForAsync();
        await page.Page.FillAsync("#key", "colour");
        await page.Page.FillAsync("#value", "typed");
        await page.GoToAsync("Keys");
        await page.Page.ClickAsync("#transaction summary");
        await page.Button("Add Else operation").ClickAsync();
        await page.Page.GetByLabel("kind of Else operation 1").SelectOptionAsync("getPrefix");
        await page.Page.GetByLabel("key of Else operation 1").FillAsync("col");

        await RaftProcess.RunAsync(["token", "revoke", "ann"], root);
        await page.Page.FillAsync("#token", (await File.ReadAllTextAsync(data.File("certs/root-token"))).Trim());
        await page.Button("Log in").ClickAsync();

        await Expect(page.Page.Locator("#value")).ToHaveValueAsync("typed");
        await Expect(page.Page.Locator("#transaction input:visible")).ToHaveValueAsync("col");
        await Expect(page.Page.GetByLabel("kind of Else operation 1")).ToHaveValueAsync("getPrefix");
        await page.Button("Create").ClickAsync();
        await Expect(page.Page.Locator("#store-answer")).ToContainTextAsync("colour was written");
    }

    private async Task<DashboardPage> OpenKeyAsync(string key, string value)
    {
        await dashboard.Cluster.PutAsync(key, value, ttl: null);
        var page = await dashboard.OpenViewAsync("Keys");
        await page.Page.FillAsync("#prefix", $"{key.Split('/')[0]}/");
        await page.Page.Locator("#keys button", new() { HasText = key }).ClickAsync();
        await Expect(page.Page.Locator("#value")).ToHaveValueAsync(value);
        return page;
    }
}
