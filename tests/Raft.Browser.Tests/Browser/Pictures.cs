using Microsoft.Playwright;
using Xunit;

namespace Raft.Browser.Tests.Browser;

/// <summary>Takes pictures for the documentation if <c>RAFT_PICTURES</c> names a folder, as in <c>./dev pictures</c>.</summary>
internal static class Pictures
{
    /// <summary>The trait of the tests that take pictures.</summary>
    public const string Trait = "Pictures";

    public static readonly string? Folder = Environment.GetEnvironmentVariable("RAFT_PICTURES");

    /// <summary>Takes a picture of the window, or of one part of the page.</summary>
    public static async Task TakeAsync(IPage page, string name, string? part = null)
    {
        if (Folder is null) return;
        var path = Path.Combine(Folder, $"{name}.png");
        if (part is null) await page.ScreenshotAsync(new() { Path = path });
        else await page.Locator(part).ScreenshotAsync(new() { Path = path });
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
