using System.Net.Sockets;
using Raft.Actors.Remote.Addresses;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary><c>raft node</c> in this process.</summary>
internal sealed class InProcessNode : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly Task<CommandRun> _run;
    private int _exitCode = ExitCode.Done;

    private InProcessNode(Dictionary<string, string> variables) =>
        _run = Task.Run(() => CommandLine.RunAsync([], ["node"], isTerminal: false, variables, _stop.Token));

    public bool HasEnded => _run.IsCompleted;

    /// <summary>Starts the node and waits until it listens. As a killed one, it won't hand over the leadership.</summary>
    public static async Task<InProcessNode> StartAsync(Dictionary<string, string> variables)
    {
        var node = new InProcessNode(new(variables)
        {
            ["RAFT_LOG_LEVEL"] = "error",
            ["RAFT_TRANSFER_AT_SHUTDOWN"] = "off",
            ["RAFT_BOOTSTRAP_DELAY"] = variables.GetValueOrDefault("RAFT_BOOTSTRAP_DELAY", "0s"),
        });
        var http = HostPort.Parse(variables["RAFT_HTTP"]);
        await Eventually.TrueAsync(async () => node._run.IsCompleted || await ListensAsync(http));
        if (node._run.IsCompleted) Assert.Fail($"The node did not start: {await node._run}");
        return node;
    }

    /// <summary>Waits until the node has failed.</summary>
    /// <returns>Standard error.</returns>
    public async Task<string> FailureAsync()
    {
        _exitCode = ExitCode.Failed;
        return (await _run.WaitAsync(Patience)).EndedWith(_exitCode).Error;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        (await _run.WaitAsync(Patience)).EndedWith(_exitCode);
        _stop.Dispose();
    }

    private static async Task<bool> ListensAsync(HostPort address)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(address.Host == "0.0.0.0" ? "127.0.0.1" : address.Host.Trim('[', ']'), address.Port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
