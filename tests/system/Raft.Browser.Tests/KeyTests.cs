using Microsoft.Playwright;
using Raft.Browser.Tests.Browser;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Raft.Browser.Tests;

/// <summary>Keys and values.</summary>
[Collection(DashboardTestGroup.Name)]
public sealed class KeyTests(Dashboard dashboard)
{
    [BrowserFact]
    public async Task A_key_is_created_listed_changed_and_deleted()
    {
        await using var page = await dashboard.OpenViewAsync("Keys");

        await page.Page.FillAsync("#key", "page/colour");
        await page.Page.FillAsync("#value", "red");
        await page.Button("Create").ClickAsync();
        await Expect(page.Page.Locator("#store-answer")).ToContainTextAsync("page/colour was written at log index ");
        Assert.Equal("red", await dashboard.Cluster.GetAsync("page/colour"));

        await page.Page.FillAsync("#prefix", "page/c");
        await page.Page.Locator("#keys button", new() { HasText = "page/colour" }).ClickAsync();
        await page.Page.FillAsync("#value", "blue ✓");
        await page.Button("Save").ClickAsync();
        await Expect(page.Page.Locator("#store-answer")).ToContainTextAsync("was written");
        Assert.Equal("blue ✓", await dashboard.Cluster.GetAsync("page/colour"));

        await page.Button("Delete …").ClickAsync();
        await Expect(page.Button("Delete key")).ToHaveCSSAsync("background-color", "rgb(161, 38, 23)");
        await LooksRightAsync(page, "#confirm");
        await page.Button("Delete key").ClickAsync();
        await Expect(page.Page.Locator("#no-keys")).ToHaveTextAsync("No key starts with “page/c”.");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_editor_takes_no_input_while_a_key_loads_and_ends_with_the_key_that_was_chosen_last()
    {
        await dashboard.Cluster.PutAsync("late/slow", "first"u8.ToArray());
        await dashboard.Cluster.PutAsync("late/quick", "second"u8.ToArray());
        await using var page = await dashboard.OpenViewAsync("Keys");
        var held = new TaskCompletionSource<IRoute>(TaskCreationOptions.RunContinuationsAsynchronously);
        await page.Page.RouteAsync(url => new Uri(url).AbsolutePath.EndsWith("slow", StringComparison.Ordinal), held.SetResult);
        await page.Page.FillAsync("#prefix", "late/");

        await page.Page.Locator("#keys button", new() { HasText = "late/slow" }).ClickAsync();
        foreach (var field in (string[])["#key", "#value", "#expiry"])
        {
            await Expect(page.Page.Locator(field)).Not.ToBeEditableAsync();
        }

        await page.Page.Locator("#keys button", new() { HasText = "late/quick" }).ClickAsync();
        await Expect(page.Page.Locator("#value")).ToHaveValueAsync("second");
        var late = await held.Task;
        await late.ContinueAsync();
        await (await late.Request.ResponseAsync())!.FinishedAsync();
        await page.Button("Save").ClickAsync();

        await Expect(page.Page.Locator("#store-answer")).ToContainTextAsync("late/quick was written");
        await Expect(page.Page.Locator("#value")).ToHaveValueAsync("second");
    }

    [BrowserFact]
    [Trait("Category", Pictures.Trait)]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_change_by_another_user_is_not_overwritten_unnoticed()
    {
        await dashboard.Cluster.PutAsync("page/shared", "first"u8.ToArray());
        await using var page = await dashboard.OpenViewAsync("Keys");
        page.Expected = "412";
        await page.Page.FillAsync("#prefix", "page/shared");
        await page.Page.Locator("#keys button", new() { HasText = "page/shared" }).ClickAsync();
        await Expect(page.Page.Locator("#value")).ToHaveValueAsync("first");

        await dashboard.Cluster.PutAsync("page/shared", "theirs"u8.ToArray());
        await page.Page.FillAsync("#value", "mine");
        await page.Button("Save").ClickAsync();

        await Expect(page.Page.Locator("#conflict")).ToContainTextAsync("This key was changed");
        await Expect(page.Page.Locator("#conflict pre")).ToHaveTextAsync(["theirs", "mine"]);
        await Expect(page.Page.Locator("#store-answer")).ToHaveTextAsync("Nothing was written.");
        await LooksRightAsync(page, "#store");
        await Pictures.TakeAsync(page.Page, "dashboard-conflict", "#store");
        Assert.Equal("theirs", await dashboard.Cluster.GetAsync("page/shared"));

        await page.Button("Overwrite it with mine").ClickAsync();
        await Expect(page.Page.Locator("#conflict")).ToBeHiddenAsync();
        Assert.Equal("mine", await dashboard.Cluster.GetAsync("page/shared"));
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Bytes_that_are_not_text_are_shown_in_hexadecimal_and_stay_unchanged()
    {
        await dashboard.Cluster.PutAsync("page/bytes", [0x00, 0xff, 0x10]);
        await using var page = await dashboard.OpenViewAsync("Keys");
        await page.Page.FillAsync("#prefix", "page/bytes");
        await page.Page.Locator("#keys button", new() { HasText = "page/bytes" }).ClickAsync();

        await Expect(page.Page.Locator("#value")).ToHaveValueAsync("00 ff 10");
        await page.Page.FillAsync("#value", "68 65 6c 6c 6f");
        await page.Button("Save").ClickAsync();

        await Expect(page.Page.Locator("#store-answer")).ToContainTextAsync("was written");
        Assert.Equal("hello", await dashboard.Cluster.GetAsync("page/bytes"));
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task Keys_and_values_that_a_field_would_change_are_saved_unchanged_or_refused()
    {
        const string Key = "odd/ x\ny\r\t ";
        await dashboard.Cluster.PutAsync(Key, "\ufeff a\tb\n"u8.ToArray());
        await using var page = await dashboard.OpenViewAsync("Keys");
        var answer = page.Page.Locator("#store-answer");
        Task PasteAsync(string field, string text) => page.Page.Locator(field).EvaluateAsync(
            """
            (field, text) => {
              const clipboardData = new DataTransfer();
              clipboardData.setData("text/plain", text);
              field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
            }
            """,
            text);

        await page.Page.FillAsync("#prefix", "odd/");
        await page.Page.Locator("#keys button", new() { HasText = "odd/" }).ClickAsync();
        await Expect(answer).ToContainTextAsync("has 8 bytes");
        await PasteAsync("#value", "c\r\n");
        await page.Button("Save").ClickAsync();
        await Expect(answer).ToContainTextAsync("was written");
        await page.Button("Reload").ClickAsync();
        await Expect(answer).ToContainTextAsync("has 11 bytes");
        Assert.EndsWith(" a\tb\nc\r\n", await dashboard.Cluster.GetAsync(Key), StringComparison.Ordinal);

        await page.Button("New key").ClickAsync();
        await PasteAsync("#key", "x\ny");
        await Expect(answer).ToContainTextAsync("line break");
        foreach (var dots in (string[])["..", "."])
        {
            await page.Page.FillAsync("#key", dots);
            await page.Button("Create").ClickAsync();
            await Expect(answer).ToContainTextAsync($"A URL can't address the key “{dots}”");
        }
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_write_by_another_client_appears_without_a_reload()
    {
        await using var page = await dashboard.OpenViewAsync("Keys");
        await page.Page.FillAsync("#prefix", "page/by-itself");
        await Expect(page.Page.Locator("#no-keys")).ToHaveTextAsync("No key starts with “page/by-itself”.");

        await dashboard.Cluster.PutAsync("page/by-itself", "x"u8.ToArray());

        await Expect(page.Page.Locator("#keys")).ToContainTextAsync("page/by-itself");
    }

    [BrowserFact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task The_count_includes_keys_that_are_not_shown_and_follows_each_typed_letter()
    {
        await Task.WhenAll(Enumerable.Range(10, 60).Select(i => dashboard.Cluster.PutAsync($"tally/{i}", [1])));
        await using var page = await dashboard.OpenViewAsync("Keys");

        await page.Page.FillAsync("#prefix", "tally/");
        await Expect(page.Page.Locator("#key-count")).ToHaveTextAsync("60 keys");
        await Expect(page.Page.Locator("#keys li")).ToHaveCountAsync(50);
        await page.Button("More keys").ClickAsync();
        await Expect(page.Page.Locator("#keys li")).ToHaveCountAsync(60);

        await page.Page.FillAsync("#prefix", "tally/3");
        await Expect(page.Page.Locator("#key-count")).ToHaveTextAsync("10 keys");
    }

    private static async Task LooksRightAsync(DashboardPage page, string part)
    {
        foreach (var width in new[] { 360, 1440 })
        {
            await page.ResizeAsync(width);
            foreach (var colours in new[] { ColorScheme.Dark, ColorScheme.Light })
            {
                await page.Page.EmulateMediaAsync(new() { ColorScheme = colours });
                await LookTests.HasNoViolationAsync(page.Page, part);
            }
        }
    }
}
