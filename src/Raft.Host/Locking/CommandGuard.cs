using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Raft.Host.Locking;

/// <summary>
/// A shell that kills a command and its children when this process ends, even by SIGKILL, or is suspended beyond a deadline. It
/// reads a pipe that only this process can write to, and has a session of its own, so that it outlasts a signal to our group.
/// </summary>
internal sealed class CommandGuard : IAsyncDisposable
{
    private const string Shell = "/bin/sh";
    private const string Uptime = "/proc/uptime";

    /// <summary>
    /// Each line has the deadline and, once it runs, the command. Until then the guard finds its session by the variable in the
    /// first argument. The deadline is a reading of the machine's uptime in hundredths of a second, so a line that is written or
    /// read late does not postpone it. Without that clock or timeout there is no deadline. The other
    /// arguments describe a <see cref="TerminalJob"/>, whose processes are killed until a search finds no new ones.
    /// </summary>
    private const string Script = """
        trap '' HUP INT QUIT TERM
        exec >/dev/null 2>&1
        command=
        if [ -r /proc/uptime ] && timeout -s KILL 59.5 true; then
          next='trap "" HUP INT QUIT TERM; read -r line && echo "$line"'
          read -r line
          while [ -n "$line" ]; do
            command=${line#*:}
            read -r now idle </proc/uptime
            left=$((${line%:*} - ${now%.*}${now#*.}))
            [ "$left" -gt 0 ] || break
            line=$(timeout -s KILL "$((left / 100)).$((left / 10 % 10))$((left % 10))" "$0" -c "$next") || break
          done
        else
          while read -r line; do command=${line#*:}; done
        fi
        session() { read -r fields <"/proc/$1/stat" && set -- ${fields##*) } && echo "$4"; }
        killed=: before=
        until [ -z "$2" ] || [ "$killed" = "$before" ]; do
          before=$killed
          for id in $(grep -l -e "$2" /proc/[0-9]*/limits | cut -d/ -f3); do
            case $killed in *:$id:*) ;; *) [ "$(session "$id")" = "$3" ] && kill -KILL "$id" && killed=$killed$id: ;; esac
          done
        done
        [ -n "$command" ] || for environ in $(grep -lxzF -e "$1" /proc/[0-9]*/environ); do
          read -r fields <"${environ%/*}/stat" && set -- ${fields##*) } && [ "$environ" = "/proc/$4/environ" ] && command=$4
        done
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
    /// <param name="job">Null if the command gets a session of its own.</param>
    /// <returns>Null if there is no shell, as on Windows.</returns>
    public static CommandGuard? Start(string variable, TerminalJob? job = null)
    {
        if (!File.Exists(Shell)) return null;
        var start = Posix.InOwnSession(Shell, ["-c", Script, Shell, variable, job?.Pattern ?? "", job?.Session ?? ""]);
        start.RedirectStandardInput = true;
        return new CommandGuard(Process.Start(start)!);
    }

    /// <summary>Moves the deadline.</summary>
    /// <param name="left">Returns the time that is left. It is asked after the clock, so a suspension shortens that time.</param>
    /// <param name="command">The command; null before it has started.</param>
    public void Extend(Func<TimeSpan> left, Process? command)
    {
        var now = File.Exists(Uptime) ? double.Parse(File.ReadAllText(Uptime).Split(' ')[0], CultureInfo.InvariantCulture) : 0;
        var line = string.Create(CultureInfo.InvariantCulture, $"{(long)((now + left().TotalSeconds) * 100)}:{command?.Id}\n");
        Try(() => _pipe.Write(Encoding.ASCII.GetBytes(line)));
    }

    /// <summary>Closes the pipe, as the end of this process does.</summary>
    public void Close() => Try(_pipe.Close);

    /// <summary>Ends the guard, so that it spares the children.</summary>
    public void Dismiss() => _shell.Kill();

    /// <summary>Kills what is left of the command unless the guard is dismissed, and waits for that.</summary>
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
}
