using System.Text;

namespace Raft.Host.Hooks;

/// <summary>Finds what an editor did to a script. The shell would only say that a file was not found.</summary>
internal static class ScriptFile
{
    private const int HeadBytes = 1024;

    /// <summary>Returns why a script can't run, as the rest of a sentence about it; null if no reason is known.</summary>
    public static string? Problem(string path) => OperatingSystem.IsWindows() ? null : Head(path) switch
    {
        ['\u00ef', '\u00bb', '\u00bf', ..] or ['\u00ff', '\u00fe', ..] or ['\u00fe', '\u00ff', ..] =>
            "begins with a byte order mark. Save it as UTF-8 without one",
        var head when head.Split('\n')[0].EndsWith('\r') && !head.Contains('\0', StringComparison.Ordinal) =>
            "has Windows line ends (CRLF). Save it with LF, for example with dos2unix",
        _ => null,
    };

    private static string Head(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            var head = new byte[HeadBytes];
            return Encoding.Latin1.GetString(head, 0, file.ReadAtLeast(head, head.Length, throwOnEndOfStream: false));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A program may be executable without being readable.
            return "";
        }
    }
}
