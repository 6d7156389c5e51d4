using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Raft.Host.Locking;

/// <summary>Sessions and signals, for which .NET has no API.</summary>
internal static class Posix
{
    public const int Probe = 0;
    public const int HangUp = 1;
    public const int Interrupt = 2;
    public const int Quit = 3;
    public const int Kill = 9;
    public const int User1 = 10;
    public const int User2 = 12;
    public const int Terminate = 15;
    public const int WindowChange = 28;

    private const int BrokenPipe = 13;

    private static readonly string? SetSid = Array.Find(["/usr/bin/setsid", "/bin/setsid"], File.Exists);
    private static readonly Lock Starting = new();

    /// <summary>Returns how to start a program in a new session. Without setsid, as on macOS, it gets none.</summary>
    public static ProcessStartInfo InOwnSession(string program, IEnumerable<string> arguments) =>
        SetSid is null ? new(program, arguments) : new(SetSid, arguments.Prepend(program));

    /// <summary>
    /// Starts a process that SIGPIPE ends, as a shell would. .NET ignores that signal, which a child inherits; a handler it does
    /// not inherit, so a harmless function is the handler meanwhile.
    /// </summary>
    public static Process Start(ProcessStartInfo start)
    {
        if (OperatingSystem.IsWindows()) return Process.Start(start)!;
        lock (Starting)
        {
            var former = SetHandler(BrokenPipe, NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "getpid"));
            try
            {
                return Process.Start(start)!;
            }
            finally
            {
                SetHandler(BrokenPipe, former);
            }
        }
    }

    /// <summary>Sends a signal to the group that a process leads or has led, or else to the process.</summary>
    /// <returns>Whether anybody has got it.</returns>
    public static bool Signal(Process leader, int signal) => !OperatingSystem.IsWindows()
        && (Send(-leader.Id, signal) == 0 || (!leader.HasExited && Send(leader.Id, signal) == 0));

    /// <summary>Returns whether an exit code is that of a process which a signal has ended.</summary>
    public static bool IsOfSignal(int exitCode) => exitCode is > 128 and < 160;

    [DllImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    public static extern int Send(int process, int signal);

    [DllImport("libc", EntryPoint = "signal")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint SetHandler(int signal, nint handler);
}
