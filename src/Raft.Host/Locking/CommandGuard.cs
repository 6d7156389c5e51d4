using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Raft.Host.Locking;

/// <summary>
/// A shell that kills a command and its session when this process ends, even by SIGKILL, or is suspended beyond a deadline. It
/// reads a pipe that only this process can write to, and has a session of its own, so that it outlasts a signal to our group.
/// </summary>
internal sealed class CommandGuard : IAsyncDisposable
{
    private const string Shell = "/bin/sh";

    /// <summary>
    /// The first line names the command, and each further one the seconds until the deadline. If this process ends before it has
    /// named the command, the guard finds its session by the variable in the first argument. Without timeout there is no
    /// deadline.
    /// </summary>
    private const string Script = """
        trap '' HUP INT QUIT TERM
        exec >/dev/null 2>&1
        if ! read -r command; then
          for environ in $(grep -lxzF -e "$1" /proc/[0-9]*/environ); do
            read -r fields <"${environ%/*}/stat" && set -- ${fields##*) } && [ "$environ" = "/proc/$4/environ" ] && command=$4
          done
        elif timeout -s KILL 59.5 true && read -r left; then
          next='trap "" HUP INT QUIT TERM; read -r left && echo "$left"'
          while left=$(timeout -s KILL "$left" "$0" -c "$next"); do :; done
        else
          while read -r left; do :; done
        fi
        [ -n "$command" ] || exit
        kill -KILL "-$command" || kill -KILL "$command"
        for stat in /proc/[0-9]*/stat; do
          read -r fields <"$stat" && set -- ${fields##*) } && [ "$4" = "$command" ] && kill -KILL "-$3"
        done
        """;

    private readonly Process _shell;
    private readonly Stream _pipe;

    private CommandGuard(Process shell) => (_shell, _pipe) = (shell, shell.StandardInput.BaseStream);

    /// <summary>Starts a guard, before its command.</summary>
    /// <param name="variable">A <c>NAME=VALUE</c> that only the command will have in its environment.</param>
    /// <returns>Null if there is no shell, as on Windows.</returns>
    public static CommandGuard? Start(string variable)
    {
        if (!File.Exists(Shell)) return null;
        var start = Posix.InOwnSession(Shell, ["-c", Script, Shell, variable]);
        start.RedirectStandardInput = true;
        return new CommandGuard(Process.Start(start)!);
    }

    /// <summary>Names the command. <see cref="Extend"/> must follow.</summary>
    public void Watch(Process command) => Tell(command.Id);

    /// <summary>Moves the deadline. To timeout, zero would mean never.</summary>
    public void Extend(TimeSpan left) => Tell(Math.Max(Math.Round(left.TotalSeconds, 3), 0.001));

    /// <summary>Closes the pipe, as the end of this process does.</summary>
    public void Close() => Try(_pipe.Close);

    /// <summary>Kills what is left of the session, and waits for that.</summary>
    public async ValueTask DisposeAsync()
    {
        Close();
        await _shell.WaitForExitAsync().ConfigureAwait(false);
        _shell.Dispose();
    }

    private static void Try(Action write)
    {
        try
        {
            write();
        }
        catch (IOException)
        {
            // The guard has ended: the deadline has passed, or somebody has killed it.
        }
    }

    private void Tell(double number) => Try(() => _pipe.Write(
        Encoding.ASCII.GetBytes(number.ToString("0.###\n", CultureInfo.InvariantCulture))));
}
