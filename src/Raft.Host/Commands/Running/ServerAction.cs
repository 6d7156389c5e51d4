using System.CommandLine;
using Raft.Programs.Hosting;

namespace Raft.Host.Commands.Running;

/// <summary>The action of a command that serves until a signal stops it.</summary>
internal static class ServerAction
{
    /// <summary>
    /// Runs the action on another thread. System.CommandLine handles signals only once an action has returned its task, and most
    /// of a start is synchronous, so SIGTERM would kill a process that already serves.
    /// </summary>
    public static void SetServerAction(this Command command, Func<ParseResult, CancellationToken, Task<int>> action) =>
        command.SetAction(async (parsed, stop) =>
        {
            using var signals = new StopSignals(stop);
            return await Task.Run(() => action(parsed, signals.Token), CancellationToken.None).ConfigureAwait(false);
        });
}
