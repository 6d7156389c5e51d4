using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Raft.Actors.Storage;

namespace Raft.Host.Locking;

/// <summary>
/// A command that stays in the session and the process group of this process, so that it has the same terminal. Its processes
/// are told from the others there by a mark that children inherit even without variables: a random limit on file locks, which
/// Linux does not enforce.
/// </summary>
internal sealed class TerminalJob
{
    private const string PrLimit = "/usr/bin/prlimit";

    private readonly int _mark = RandomNumberGenerator.GetInt32(1 << 30, int.MaxValue);

    /// <summary>Whether this process has a terminal, and can mark a command.</summary>
    public static bool IsPossible { get; } = File.Exists(PrLimit) && Stat.Of("self") is { Terminal: not "0" }
        && Regex.IsMatch(Read("self", "limits"), @"Max file locks +\S+ +unlimited");

    /// <summary>The session of this process.</summary>
    public string Session { get; } = Stat.Of("self")!.Session;

    /// <summary>Matches the limits of the command's processes.</summary>
    public string Pattern => $"Max file locks *{_mark} ";

    /// <summary>Returns how to start the command.</summary>
    public ProcessStartInfo Marked(IEnumerable<string> words) => new(PrLimit, [$"--locks={_mark}:", "--", .. words]);

    /// <summary>Sends a signal to the command's processes, except a signal of the terminal to those that it reaches.</summary>
    /// <returns>Whether anybody has got it.</returns>
    public bool Signal(Process command, int signal)
    {
        var isSent = false;
        foreach (var name in Directory.GetDirectories("/proc").Select(folder => Path.GetFileName(folder)))
        {
            if (!int.TryParse(name, CultureInfo.InvariantCulture, out var id) || Stat.Of(name) is not { } stat) continue;
            if (stat.IsInForeground && signal is Posix.Interrupt or Posix.Quit or Posix.WindowChange) continue;
            if (id == command.Id ? !command.HasExited : stat.Session == Session && Regex.IsMatch(Read(name, "limits"), Pattern))
                isSent |= Posix.Send(id, signal) == 0;
        }

        return isSent;
    }

    private static string Read(string process, string file)
    {
        // The process may have ended, or be hidden.
        return BestEffort.OnDisk(() => File.ReadAllText($"/proc/{process}/{file}"), otherwise: "");
    }

    private sealed record Stat(string Session, string Terminal, bool IsInForeground)
    {
        /// <returns>Null if the process has ended.</returns>
        public static Stat? Of(string process) =>
            Read(process, "stat").Split(") ")[^1].Split(' ') is [not "Z", _, var group, var session, var tty, var foreground, ..]
                ? new Stat(session, tty, group == foreground)
                : null;
    }
}
