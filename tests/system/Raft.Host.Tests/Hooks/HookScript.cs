namespace Raft.Host.Tests.Hooks;

/// <summary>Scripts of a test.</summary>
internal static class HookScript
{
    /// <summary>Writes a script that can be run.</summary>
    public static string Write(TempFolder folder, string name, string body)
    {
        var path = folder.File(name);
        File.WriteAllText(path, $"#!/bin/sh\n{body}\n");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return path;
    }

    /// <summary>Completes when a process has ended.</summary>
    /// <param name="process">The process id.</param>
    public static async Task WaitForEndAsync(string process)
    {
        await Eventually.TrueAsync(() => HasEnded(process));
    }

    /// <summary>A killed process may remain as a zombie, without a command line.</summary>
    public static bool HasEnded(string process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/cmdline").Length == 0;
        }
        catch (IOException)
        {
            return true;
        }
    }
}
