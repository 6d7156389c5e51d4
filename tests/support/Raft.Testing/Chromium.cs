using Microsoft.Playwright;
using Xunit;

namespace Raft.Testing;

/// <summary>A real browser; .ci/run installs it.</summary>
public static class Chromium
{
    private static readonly string[] Flags =
    [
        "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
        "--disable-component-update", "--disable-sync", "--allow-file-access-from-files",
    ];

    /// <summary>The shell without a user interface comes first: the full browser spends seconds on that of each window.</summary>
    private static readonly string[] Programs = ["chromium-headless-shell", "chromium"];

    public static string? Path { get; } = (
        from program in Programs
        from folder in (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
        select System.IO.Path.Combine(folder, program)).FirstOrDefault(File.Exists);

    /// <summary>Starts the browser without a window.</summary>
    public static Task<IBrowser> StartAsync(IPlaywright playwright) =>
        playwright.Chromium.LaunchAsync(new() { ExecutablePath = Path, Args = Flags });

    /// <summary>Returns the document of a page after its scripts have run and it was drawn, as HTML.</summary>
    /// <param name="page">The page.</param>
    /// <param name="beside">Files next to the page, which it may load from the disk; none, as for a reader.</param>
    public static async Task<string> DrawAsync(string page, params IReadOnlyList<(string Name, string Text)> beside)
    {
        var folder = Directory.CreateTempSubdirectory("raft-page-");
        try
        {
            var file = System.IO.Path.Combine(folder.FullName, "page.html");
            await File.WriteAllTextAsync(file, page);
            foreach (var (name, text) in beside)
                await File.WriteAllTextAsync(System.IO.Path.Combine(folder.FullName, name), text);
            using var playwright = await Playwright.CreateAsync();
            await using var browser = await StartAsync(playwright);
            var opened = await browser.NewPageAsync();
            await opened.GotoAsync($"file://{file}");

            // The page measures itself in its first frame and draws in the second one.
            for (var frame = 0; frame < 3; frame++)
                await opened.EvaluateAsync("() => new Promise(drawn => requestAnimationFrame(() => drawn()))");
            return await opened.ContentAsync();
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}

/// <summary>A test that opens a page in Chromium. It is reported as skipped if Chromium is missing.</summary>
public sealed class BrowserFactAttribute : FactAttribute
{
    public BrowserFactAttribute()
    {
        if (Chromium.Path is null) Skip = "Chromium is not installed; .ci/run installs it.";
    }
}

/// <summary>The same for a theory.</summary>
public sealed class BrowserTheoryAttribute : TheoryAttribute
{
    public BrowserTheoryAttribute()
    {
        if (Chromium.Path is null) Skip = "Chromium is not installed; .ci/run installs it.";
    }
}
