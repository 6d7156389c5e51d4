using System.CommandLine;
using Raft.Benchmarks.Locks;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Shared;

namespace Raft.Benchmarks.Etcd;

/// <summary><c>etcd</c> and <c>locks</c>: three <c>raft node</c> processes beside three etcd processes.</summary>
internal static class EtcdCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create() => Compare(
        new Command(
            "etcd",
            "Writes of 256 bytes and linearizable reads, on three etcd processes through gRPC and on three raft node processes "
            + "through HTTP, in turn. Each client has a connection of its own. etcd must be installed."),
        ComparisonOptions.Clients(1, 16, 128, 512),
        Load.Writes,
        Load.Reads);

    /// <summary>Creates the command <c>locks</c>.</summary>
    public static Command Locks() => Compare(
        new Command(
            "locks",
            "Hand-overs of one lock, on three etcd processes through its lock service and on three raft node processes through "
            + "Raft.Client, in turn. Each contender has a connection of its own. etcd must be installed."),
        ComparisonOptions.Clients(4, 64),
        HandOvers.NewLeases,
        HandOvers.OneLease);

    private static Command Compare(Command command, Option<int[]> clients, params string[] names)
    {
        var builds = Build.Option();
        var through = ChoiceOption.Create(
            "--through",
            "The nodes that the clients send to: the leader, the followers, which forward to it, or all.",
            Route.Leader,
            Route.Followers,
            Route.All);
        foreach (var option in (Option[])[clients, through, builds]) command.Options.Add(option);
        return ComparisonOptions.AddTo(command, (options, parsed, cancellationToken) =>
        {
            var (numbers, route) = (parsed.GetValue(clients)!, parsed.GetValue(through)!);
            Load[] loads = [.. names.SelectMany(name => Load.Of(name, numbers))];
            var own = parsed.GetValue(builds)!
                .Select(build => new RaftNodeSetup("Raft.Akka", build, numbers.Max()))
                .Select(setup => RaftNodeCluster.Of(setup with { Through = route, HasContenders = loads.Any(HandOvers.Runs) }))
                .Select(Start<IBenchmarkedCluster> (start) => async (data, token) => await start(data, token));
            return new ClusterComparison<IBenchmarkedCluster>(options, loads).RunAsync(
                [async (data, token) => await EtcdCluster.StartAsync(data, numbers.Max(), route, token), .. own],
                cancellationToken);
        });
    }
}
