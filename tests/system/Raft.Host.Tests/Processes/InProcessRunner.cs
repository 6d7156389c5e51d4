using Raft.Host.Tests.Commands;

namespace Raft.Host.Tests.Processes;

/// <summary>Runs commands in this process. Nodes end as by SIGTERM, and their log is not part of the output.</summary>
internal sealed class InProcessRunner : IRunner
{
    public static InProcessRunner Instance { get; } = new();

    public Task<string> ExpectAsync(int exitCode, string[] args, Dictionary<string, string>? variables = null) =>
        CommandLine.ExpectAsync(exitCode, args, variables);

    public async Task<IAsyncDisposable> StartNodeAsync(Dictionary<string, string> variables) =>
        await InProcessNode.StartAsync(variables);
}
