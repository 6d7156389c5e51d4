using Microsoft.Playwright;
using Xunit;

namespace Raft.Browser.Tests.Browser;

/// <summary>Takes pictures for the documentation if <c>PICTURES</c> names a folder, as in <c>./dev pictures</c>.</summary>
internal static class Pictures
{
    /// <summary>The trait of the tests that take pictures.</summary>
    public const string Trait = "Pictures";

    public static readonly string? Folder = Environment.GetEnvironmentVariable("PICTURES");

    /// <summary>Takes a picture of the window, or of one part of the page.</summary>
    public static async Task TakeAsync(IPage page, string name, string? part = null)
    {
        if (Folder is null) return;
        var path = Path.Combine(Folder, $"{name}.png");
        if (part is null) await page.ScreenshotAsync(new() { Path = path });
        else await page.Locator(part).ScreenshotAsync(new() { Path = path });
    }

    /// <summary>Takes a picture of two parts of the page, one below the other.</summary>
    public static async Task TakeAsync(IPage page, string name, string upper, string lower)
    {
        if (Folder is null) return;
        await page.EvaluateAsync("() => scrollTo(0, 0)");
        var (first, last) = ((await page.Locator(upper).BoundingBoxAsync())!, (await page.Locator(lower).BoundingBoxAsync())!);
        var clip = new Clip { X = first.X, Y = first.Y, Width = first.Width, Height = last.Y + last.Height - first.Y };
        await page.ScreenshotAsync(new() { Path = Path.Combine(Folder, $"{name}.png"), FullPage = true, Clip = clip });
    }
}

/// <summary>A scene that is only played for its pictures.</summary>
public sealed class PictureFactAttribute : FactAttribute
{
    public PictureFactAttribute()
    {
        if (Pictures.Folder is null) Skip = "./dev pictures plays this scene.";
    }
}
