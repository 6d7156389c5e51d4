using System.CommandLine;

namespace Raft.Host.Commands.Running;

/// <summary>The action of a command that serves until a signal stops it.</summary>
internal static class ServerAction
{
    /// <summary>
    /// Runs the action on another thread. System.CommandLine handles signals only once an action has returned its task, and most
    /// of a start is synchronous, so SIGTERM would kill a process that already serves.
    /// </summary>
    public static void SetServerAction(this Command command, Func<ParseResult, CancellationToken, Task<int>> action) =>
        command.SetAction((parsed, stop) => Task.Run(() => action(parsed, stop), CancellationToken.None));
}
