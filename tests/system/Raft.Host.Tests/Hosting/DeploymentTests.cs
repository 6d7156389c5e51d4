using System.Net;
using System.Net.Sockets;
using Raft.Host.Client;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Hosting;

/// <summary>What the systemd unit and the Kubernetes manifests do with a node that starts.</summary>
public sealed class DeploymentTests
{
    [Fact]
    public async Task The_unit_gives_up_on_a_bad_variable_but_restarts_a_node_whose_address_is_not_free_yet()
    {
        var unit = File.ReadLines(Repository.PathOf("deploy/systemd/raft.service"))
            .Select(line => line.Split('=', 2)).ToLookup(parts => parts[0], parts => parts[^1]);
        var args = unit["ExecStart"].Single().Split(' ')[1..];
        using var data = new TempFolder();
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var variables = new Dictionary<string, string>
        {
            ["RAFT_NODE_ID"] = "n1",
            ["RAFT_DATA"] = data.Path,
            ["RAFT_MEMBERS"] = $"n1=127.0.0.1:{RaftProcess.FreePorts(1)}",
            ["RAFT_HTTP"] = $"{taken.LocalEndpoint}",
        };

        var late = await CommandLine.ExpectAsync(ExitCode.NotNow, args, variables);
        await CommandLine.ExpectAsync(ExitCode.BadUsage, args, new(variables) { ["RAFT_JOURNAL"] = "paper" });

        Assert.Contains("the port is in use", late, StringComparison.Ordinal);
        Assert.Equal(["on-failure"], unit["Restart"]);
        Assert.Equal([$"{ExitCode.BadUsage}"], unit["RestartPreventExitStatus"]);
    }
}
