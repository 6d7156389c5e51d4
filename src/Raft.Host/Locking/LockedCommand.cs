using System.ComponentModel;
using System.Diagnostics;
using Raft.Actors.Formatting;
using Raft.Coordination;
using Raft.Host.Client;
using Raft.Programs.Configuration;

namespace Raft.Host.Locking;

/// <summary>Runs a command that must not outlast a lock, with the standard streams and the terminal of this process.</summary>
/// <param name="words">The program and its arguments.</param>
/// <param name="timeToLive">The time to live of the lock.</param>
internal sealed class LockedCommand(IReadOnlyList<string> words, TimeSpan timeToLive)
{
    private const string KeyVariable = "RAFT_LOCK_KEY";

    private static readonly TimeSpan LongestGrace = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Null if the command gets a session of its own instead.</summary>
    private readonly TerminalJob? _job = TerminalJob.IsPossible ? new TerminalJob() : null;

    /// <summary>The time between SIGTERM and SIGKILL. It is taken from the end of the lease.</summary>
    private TimeSpan Grace => timeToLive / 10 < LongestGrace ? timeToLive / 10 : LongestGrace;

    /// <summary>Finds a typing error before the wait for the lock.</summary>
    /// <exception cref="CommandFailedException">There is no such program.</exception>
    /// <exception cref="BadVariableException">The program would get a variable with other bytes.</exception>
    public void RequireProgram()
    {
        Variables.RequireUtf8($"'{words[0]}'");
        if (OperatingSystem.IsWindows() || Environment.GetEnvironmentVariable("PATH") is not { } path) return;
        var folders = words[0].Contains('/', StringComparison.Ordinal) ? [""] : path.Split(':');
        if (!folders.Any(folder => Path.Exists(Path.Combine(folder, words[0]))))
            throw new CommandFailedException(
                $"there is no program '{words[0]}'. For a line of shell code, use -- sh -c 'CODE'.", ExitCode.NoSuchProgram);
    }

    /// <summary>
    /// Runs the command to its end. If it ends by itself, its children go on: one may be a filter that still has output to write.
    /// If a signal or the loss of the lock ends it, they are ended too, because they may be in the middle of its work.
    /// </summary>
    /// <returns>Its exit code.</returns>
    /// <exception cref="CommandFailedException">It can't be started, or the lock was lost.</exception>
    public async Task<int> RunAsync(LockHandle held, Signals signals)
    {
        if (held.Remaining <= Grace) throw Lost(held, "before the command began");
        await using var guard = CommandGuard.Start($"{KeyVariable}={held.Key}", _job);
        guard?.Extend(() => held.Remaining, command: null);
        using var command = Start(held);
        var exited = command.WaitForExitAsync();
        bool isInTime;
        using (signals.ForwardTo(signal => Forward(command, signal)))
        {
            await SuperviseAsync(held, guard, command, exited).ConfigureAwait(false);
            isInTime = exited.IsCompleted && held.IsHeld;
            if (isInTime && !signals.HasForwardedStop && !Posix.IsOfSignal(command.ExitCode))
            {
                guard?.Dismiss();
                return command.ExitCode;
            }

            await TerminateAsync(command, held).ConfigureAwait(false);
            Kill(command);
        }

        // The process of another user, as under sudo, ignores our signals.
        await exited.WaitAsync(LongestGrace).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return isInTime
            ? command.ExitCode
            : throw Lost(held, exited.IsCompleted ? "and the command was ended" : $"but process {command.Id} can't be ended");
    }

    private static CommandFailedException Lost(LockHandle held, string rest) => new(
        $"the lock '{held.Name}' was lost {rest}. Its lease was revoked, or could not be renewed in time.", ExitCode.LockLost);

    private bool Signal(Process command, int signal) => _job?.Signal(command, signal) ?? Posix.Signal(command, signal);

    /// <summary>Passes a signal on. SIGUSR1 and SIGUSR2 mean something to the command, but would kill its children.</summary>
    private bool Forward(Process command, int signal) => signal is Posix.User1 or Posix.User2
        ? !command.HasExited && Posix.Send(command.Id, signal) == 0
        : Signal(command, signal);

    /// <summary>Only the tree has children in other sessions, and only the signal reaches orphans.</summary>
    private void Kill(Process command)
    {
        try
        {
            command.Kill(entireProcessTree: true);
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception or AggregateException)
        {
            // It has ended, or one of its children belongs to another user.
        }

        Signal(command, Posix.Kill);
    }

    private Process Start(LockHandle held)
    {
        var start = _job?.Marked(words) ?? Posix.InOwnSession(words[0], words.Skip(1));
        start.Environment["RAFT_LOCK_NAME"] = held.Name;
        start.Environment[KeyVariable] = held.Key;
        start.Environment["RAFT_LOCK_LEASE"] = Readable.Number(held.Lease);
        start.Environment["RAFT_LOCK_FENCING_TOKEN"] = Readable.Number(held.FencingToken);
        try
        {
            return Posix.Start(start);
        }
        catch (Win32Exception e)
        {
            throw new CommandFailedException($"'{words[0]}' can't be started: {e.Message}", ExitCode.ProgramNotStarted);
        }
    }

    /// <summary>Waits until the command has ended, or only the grace is left of the lock.</summary>
    private async Task SuperviseAsync(LockHandle held, CommandGuard? guard, Process command, Task exited)
    {
        while (true)
        {
            guard?.Extend(() => held.Remaining, command);
            var left = held.Remaining;
            if (left <= Grace || exited.IsCompleted) return;
            var pause = TimeSpan.FromTicks(Math.Min((left - Grace + LookInterval).Ticks, (timeToLive / 4).Ticks));
            await exited.WaitAsync(pause, held.Lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Lets the command, or what it has left behind, clean up as long as the lock is still held.</summary>
    private async Task TerminateAsync(Process command, LockHandle held)
    {
        if (!held.IsHeld || !Signal(command, Posix.Terminate)) return;
        var since = Stopwatch.GetTimestamp();
        while (held.IsHeld && Stopwatch.GetElapsedTime(since) < Grace && Signal(command, Posix.Probe))
            await Task.Delay(LookInterval).ConfigureAwait(false);
    }
}
