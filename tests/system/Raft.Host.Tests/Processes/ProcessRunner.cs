using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>Runs each command in a process of its own. Nodes end by SIGKILL.</summary>
/// <param name="began">Called with the id of a node's process as soon as it runs.</param>
internal sealed class ProcessRunner(Action<int>? began = null) : IRunner
{
    public static ProcessRunner Instance { get; } = new();

    public async Task<string> ExpectAsync(int exitCode, string[] args, Dictionary<string, string>? variables = null)
    {
        var (code, output) = await RaftProcess.RunAsync(args, variables);
        Assert.True(code == exitCode, $"raft {string.Join(' ', args)}: exit code {code} instead of {exitCode}:\n{output}");
        return output;
    }

    public async Task<IAsyncDisposable> StartNodeAsync(Dictionary<string, string> variables) =>
        await RaftProcess.StartAsync("listens on", ["node"], variables, began: began);
}
