using System.Globalization;
using Microsoft.Playwright;
using Xunit;

namespace Raft.Browser.Tests.Browser;

/// <summary>
/// The page in a browser. Its disposal fails the test if the console logged an error or the page contacted another host.
/// </summary>
internal sealed class DashboardPage : IAsyncDisposable
{
    private readonly IBrowserContext _context;
    private readonly List<string> _complaints = [];

    public DashboardPage(IBrowserContext context, IPage page, Uri home)
    {
        _context = context;
        Page = page;
        page.Console += (_, message) => Complain(message.Type == "error", message.Text);
        page.PageError += (_, error) => Complain(true, error);
        page.Request += (_, request) => Complain(!IsAtHome(request.Url, home), $"It asked {request.Url}.");
    }

    public IPage Page { get; }

    /// <summary>A part of a console error that the test causes on purpose, such as the status of a refused write.</summary>
    public string? Expected { get; set; }

    /// <summary>The card of the node that leads.</summary>
    public ILocator Leader => Page.Locator(".node.is-leader");

    /// <summary>The cells of the log that show an entry.</summary>
    public ILocator Entries => Page.Locator("#log-grid td.applied");

    /// <summary>The links of the navigation.</summary>
    public ILocator Views => Page.Locator("#navigation a");

    public ILocator CurrentView => Page.Locator("#navigation [aria-current=page]");

    public ILocator Card(string node) => Page.Locator($".node[data-node=\"{node}\"]");

    public ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    /// <summary>The messages on their way that contain a text.</summary>
    public ILocator Flying(string text) => Page.Locator(".message.is-flying", new() { HasText = text });

    /// <summary>Follows a link of the navigation, and waits for its view.</summary>
    public async Task GoToAsync(string view)
    {
        await Views.Filter(new() { HasText = view }).ClickAsync();
        await Assertions.Expect(CurrentView).ToHaveTextAsync(view);
    }

    /// <summary>Clicks twice at one place, and lets something happen between the clicks.</summary>
    public async Task DoubleClickAsync(ILocator button, Func<Task> between)
    {
        await button.ClickAsync();
        await between();
        await Page.Mouse.DownAsync(new() { ClickCount = 2 });
        await Page.Mouse.UpAsync(new() { ClickCount = 2 });
    }

    /// <summary>Returns a function that says how many changes the page has requested since.</summary>
    public async Task<Func<Task<int>>> CountChangesAsync()
    {
        await Page.EvaluateAsync("""
            () => {
              const send = window.fetch;
              window.changes = 0;
              window.fetch = (url, options) => {
                if ((options?.method ?? "GET") !== "GET") window.changes += 1;
                return send(url, options);
              };
            }
            """);
        return () => Page.EvaluateAsync<int>("() => window.changes");
    }

    /// <summary>Lets the server act on the next change whose URL matches, and drops its answer.</summary>
    public Task LoseNextAnswerAsync(string url)
    {
        Expected = "Failed to load resource";
        var isLost = false;
        return Page.RouteAsync(url, async route =>
        {
            if (route.Request.Method == "GET" || Interlocked.Exchange(ref isLost, true))
            {
                await route.FallbackAsync();
                return;
            }

            await route.FetchAsync();
            await route.AbortAsync();
        });
    }

    /// <summary>Reloads the page, and returns whether the browser asked first.</summary>
    public async Task<bool> ReloadAsksAsync()
    {
        var hasAsked = false;
        void Accept(object? sender, IDialog dialog)
        {
            hasAsked = dialog.Type == DialogType.BeforeUnload;
            _ = dialog.AcceptAsync();
        }

        Page.Dialog += Accept;
        await Page.ReloadAsync();
        Page.Dialog -= Accept;
        return hasAsked;
    }

    /// <summary>Chooses an experiment and runs its first part.</summary>
    public async Task StartAsync(string experiment)
    {
        await Page.SelectOptionAsync("#experiment", experiment);
        await Page.ClickAsync("#experiment-step");
    }

    /// <summary>Presses Step until a message with a text is listed. Time then stands still.</summary>
    public async Task StepUntilAsync(string text)
    {
        for (var i = 0; i < 50; i++)
        {
            await using var newest = await Page.EvaluateHandleAsync("() => document.querySelector('.message')");
            await Button("Step").ClickAsync();
            await Page.WaitForFunctionAsync(
                "before => ![null, before].includes(document.querySelector('.is-stopped .is-flying'))", newest);
            if (await Page.Locator(".message", new() { HasText = text }).CountAsync() > 0) return;
        }

        Assert.Fail($"No node says '{text}'.");
    }

    /// <summary>Waits until the page shows that a node leads.</summary>
    public Task ShowsLeaderAsync(string node) => Assertions.Expect(Card(node)).ToContainClassAsync("is-leader");

    /// <summary>Presses Tab until an element has the focus.</summary>
    public async Task TabToAsync(string selector)
    {
        for (var i = 0; i < 200; i++)
        {
            await Page.Keyboard.PressAsync("Tab");
            if (await Page.EvaluateAsync<bool>("selector => document.activeElement.matches(selector)", selector)) return;
        }

        Assert.Fail($"The Tab key does not reach {selector}.");
    }

    /// <summary>Changes the width of the window, and waits until the page fits into it.</summary>
    public async Task ResizeAsync(int width)
    {
        await Page.SetViewportSizeAsync(width, 900);
        await Page.WaitForFunctionAsync("() => document.documentElement.scrollWidth <= innerWidth");
    }

    /// <summary>How many pixels an element is wider than the window.</summary>
    public Task<int> OverflowAsync() => Page.EvaluateAsync<int>("() => document.documentElement.scrollWidth - innerWidth");

    public async Task<long> TermAsync() => long.Parse(
        await Leader.Locator("dd").First.InnerTextAsync(), NumberStyles.AllowThousands, CultureInfo.InvariantCulture);

    public async ValueTask DisposeAsync()
    {
        await _context.CloseAsync();
        lock (_complaints) Assert.Empty(_complaints);
    }

    private static bool IsAtHome(string url, Uri home) => new Uri(url) is var asked
        && (asked.Scheme is "data" or "blob" || (asked.Host == home.Host && asked.Port == home.Port));

    private void Complain(bool isWrong, string text)
    {
        if (!isWrong || (Expected is not null && text.Contains(Expected, StringComparison.Ordinal))) return;
        lock (_complaints) _complaints.Add(text);
    }
}
