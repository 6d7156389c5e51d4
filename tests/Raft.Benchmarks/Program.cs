using System.CommandLine;
using Raft.Benchmarks;
using Raft.Benchmarks.Counters;
using Raft.Benchmarks.DotNext;
using Raft.Benchmarks.Etcd;
using Raft.Benchmarks.Failover;
using Raft.Benchmarks.Groups;
using Raft.Benchmarks.Postgres;
using Raft.Benchmarks.Security;

var command = new RootCommand(
    "Writes of 256 bytes to three nodes in one process, on Raft.Akka and on DotNext.Net.Cluster, in turn.")
{
    FailoverCommand.Create(),
    EtcdCommand.Create(),
    PostgresCommand.Create(),
    SecurityCommand.Create(),
    OrleansCommand.Create(),
    CounterNodeCommand.Create(),
    GroupsCommand.Create(),
    GroupsNode.Create(),
};
ComparisonOptions.AddTo(command, (options, _, cancellationToken) => new Comparison(options).RunAsync(
    [
        DotNextCluster.StartAsync,
        RaftAkkaCluster.StartAsync,
    ],
    cancellationToken));
return await command.Parse(args).InvokeAsync(new InvocationConfiguration
{
    ProcessTerminationTimeout = TimeSpan.FromSeconds(30),
});
