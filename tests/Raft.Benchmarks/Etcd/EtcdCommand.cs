using System.CommandLine;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands;

namespace Raft.Benchmarks.Etcd;

/// <summary><c>etcd</c>: three <c>raft node</c> processes beside three etcd processes.</summary>
internal static class EtcdCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var (clients, builds) = (ComparisonOptions.Clients(1, 16, 128, 512), Build.Option());
        var through = ChoiceOption.Create(
            "--through",
            "The nodes that the clients send to: the leader, the followers, which forward to it, or all.",
            Route.Leader,
            Route.Followers,
            Route.All);
        var command = new Command(
            "etcd",
            "Writes of 256 bytes and linearizable reads, on three etcd processes through gRPC and on three raft node processes "
            + "through HTTP, in turn. Each client has a connection of its own. etcd must be installed.")
        {
            clients, through, builds,
        };
        return ComparisonOptions.AddTo(command, (options, parsed, cancellationToken) =>
        {
            var (numbers, route) = (parsed.GetValue(clients)!, parsed.GetValue(through)!);
            var own = parsed.GetValue(builds)!
                .Select(build => RaftNodeCluster.Of(new RaftNodeSetup("Raft.Akka", build, numbers.Max()) { Through = route }))
                .Select(Start<IBenchmarkedCluster> (start) => async (data, token) => await start(data, token));
            Load[] loads = [.. Load.Of(Load.Writes, numbers), .. Load.Of(Load.Reads, numbers)];
            return new ClusterComparison<IBenchmarkedCluster>(options, loads).RunAsync(
                [(data, token) => EtcdCluster.StartAsync(data, numbers.Max(), route, token), .. own], cancellationToken);
        });
    }
}
