using System.ComponentModel;
using System.Diagnostics;

namespace Raft.Host.Hooks;

/// <summary>Runs a script in its own process, which ends with this process (<see cref="Guard"/>).</summary>
internal static class HookProcess
{
    private const string Shell = "/bin/sh";

    /// <summary>
    /// Kills a script, and everything that it started in its process group, when this process ends, even by SIGKILL. A shell
    /// between the two reads a pipe that only this process can write to. Nothing is ever written, so the read ends with this
    /// process. The script is the first argument. Without setsid, as on macOS, only the script itself is killed. The shell
    /// outlasts a signal to the node's process group, as from a terminal, because the node then stops in order.
    /// </summary>
    private const string Guard = """
        exec 3<&0 </dev/null
        if command -v setsid >/dev/null; then setsid "$1" 3<&- & else "$1" 3<&- & fi
        hook=$!
        trap '' HUP INT QUIT TERM
        { read -r _ <&3; kill -KILL "-$hook" || kill -KILL "$hook"; } >/dev/null 2>&1 &
        guard=$!
        exec 3<&-
        wait "$hook"
        code=$?
        kill -KILL "$guard"
        exit "$code"
        """;

    /// <summary>
    /// How long the output may stay open after the script has ended: a program that it left behind may hold it.
    /// </summary>
    private static readonly TimeSpan OutputGrace = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the readers may then take for what the pipes still hold.</summary>
    private static readonly TimeSpan LastReadTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Runs a script to its end, or kills it and everything that it started.</summary>
    /// <param name="script">The path of the script.</param>
    /// <param name="variables">Variables that are added to the inherited ones.</param>
    /// <param name="timeout">The maximum duration.</param>
    /// <param name="write">Receives each line of the output.</param>
    /// <param name="cancellationToken">Kills the script early.</param>
    /// <returns>What went wrong, as the rest of a sentence that starts with the name of the script; null on success.</returns>
    public static async Task<string?> RunAsync(
        string script,
        IReadOnlyDictionary<string, string> variables,
        TimeSpan timeout,
        Action<string> write,
        CancellationToken cancellationToken)
    {
        try
        {
            using var process = Start(script, variables);
            using var closed = new CancellationTokenSource();
            var output = new HookOutput(write);
            var read = Task.WhenAll(
                HookPipe.ReadAsync(process.StandardOutput, output, closed.Token),
                HookPipe.ReadAsync(process.StandardError, output, closed.Token));
            var problem = await WaitAsync(process, timeout, cancellationToken).ConfigureAwait(false);
            await Task.WhenAny(read, Task.Delay(OutputGrace, CancellationToken.None)).ConfigureAwait(false);
            await closed.CancelAsync().ConfigureAwait(false);
            await Task.WhenAny(read, Task.Delay(LastReadTimeout, CancellationToken.None)).ConfigureAwait(false);
            lock (output) output.End();
            return problem;
        }
        catch (Win32Exception e)
        {
            return $"can't be started: {e.Message}";
        }
    }

    private static Process Start(string script, IReadOnlyDictionary<string, string> variables)
    {
        // Windows has no shell for the guard. With it, standard input must stay open while the script runs.
        var isGuarded = File.Exists(Shell);
        var start = isGuarded ? new ProcessStartInfo(Shell, ["-c", Guard, Shell, script]) : new ProcessStartInfo(script);
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        foreach (var (name, value) in variables) start.Environment[name] = value;
        var process = Process.Start(start)!;
        if (!isGuarded) process.StandardInput.Close();
        return process;
    }

    private static async Task<string?> WaitAsync(Process process, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        var isKilled = false;
        await using (limit.Token.Register(() => isKilled = TryKill(process)).ConfigureAwait(false))
            await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);

        return isKilled && cancellationToken.IsCancellationRequested ? "was killed because the node stops or resigns"
            : isKilled ? $"exceeded the timeout of {timeout.TotalSeconds} s and was killed"
            : process.ExitCode != 0 ? $"exited with code {process.ExitCode}"
            : null;
    }

    private static bool TryKill(Process process)
    {
        try
        {
            process.Kill(entireProcessTree: true);
            return true;
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception or AggregateException)
        {
            // It has just ended, or one of its children belongs to another user.
            return e is AggregateException;
        }
    }
}
