namespace Raft.Host.Tests.Processes;

/// <summary>
/// Runs the commands of <c>raft</c> that start a node or work on its files. A node's own process spends seconds on compiling
/// what this process has compiled already, so a scenario runs here first, and with real processes in the soak lane.
/// </summary>
internal interface IRunner
{
    /// <summary>Runs a command that must end with an exit code.</summary>
    /// <returns>Standard output and standard error.</returns>
    Task<string> ExpectAsync(int exitCode, string[] args, Dictionary<string, string>? variables = null);

    /// <summary>Starts <c>raft node</c> and waits until it listens. Disposing the result ends it.</summary>
    Task<IAsyncDisposable> StartNodeAsync(Dictionary<string, string> variables);
}
