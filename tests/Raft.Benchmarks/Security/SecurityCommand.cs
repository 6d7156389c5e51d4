using System.CommandLine;
using Raft.Programs.Security;

namespace Raft.Benchmarks.Security;

/// <summary><c>security</c>: what TLS between the nodes and a signed log cost.</summary>
internal static class SecurityCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var command = new Command(
            "security", "Writes of 256 bytes to three nodes in one process: plain, with TLS, and with a signed log, in turn.");
        ComparisonOptions.AddTo(command, (options, _, cancellationToken) => new Comparison(options).RunAsync(
            [
                (data, token) => RaftAkkaCluster.StartAsync("plain", data, node => node, token),
                (data, token) => StartAsync("TLS", data, signsLog: false, token),
                (data, token) => StartAsync("TLS, signed", data, signsLog: true, token),
            ],
            cancellationToken));
        return command;
    }

    private static Task<IBenchmarkedCluster> StartAsync(string name, string data, bool signsLog, CancellationToken token)
    {
        var security = PeerSecurity.Automatic(Path.Combine(data, "certs")) with { SignsLog = signsLog };
        return RaftAkkaCluster.StartAsync(name, data, node => node with { Security = security }, token);
    }
}
