using System.CommandLine;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;

namespace Raft.Benchmarks.Http;

/// <summary><c>http</c>: what HTTPS and a token cost.</summary>
internal static class HttpCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var (clients, builds) = (ComparisonOptions.Clients(1, 128), Build.Option());
        var command = new Command(
            "http",
            "Writes of 256 bytes to the leader of three raft node processes, through plain HTTP and through HTTPS with a token, "
            + "in turn. The nodes of both connect to each other with TLS.")
        {
            clients, builds,
        };
        return ComparisonOptions.AddTo(command, (options, parsed, cancellationToken) =>
        {
            var numbers = parsed.GetValue(clients)!;
            var setups = parsed.GetValue(builds)!
                .Select(build => new RaftNodeSetup("HTTP", build, numbers.Max()) { HasTls = true })
                .SelectMany(plain => new[] { plain, plain with { Name = "HTTPS, token", HasHttps = true } });
            return new ClusterComparison<RaftNodeCluster>(options, Load.Of(Load.Writes, numbers))
                .RunAsync([.. setups.Select(RaftNodeCluster.Of)], cancellationToken);
        });
    }
}
