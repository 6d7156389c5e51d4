using System.CommandLine;
using Raft.Benchmarks.Counters;
using Raft.Benchmarks.Etcd;
using Raft.Benchmarks.Failover;
using Raft.Benchmarks.Groups;
using Raft.Benchmarks.Http;
using Raft.Benchmarks.Journals;
using Raft.Benchmarks.Memory;
using Raft.Benchmarks.Placement;
using Raft.Benchmarks.Planning;
using Raft.Benchmarks.Rows;
using Raft.Benchmarks.State;
using Raft.Benchmarks.Writes;

var command = WritesCommands.Root();
command.Add(FailoverCommand.Create());
command.Add(EtcdCommand.Create());
command.Add(EtcdCommand.Locks());
command.Add(WritesCommands.Postgres());
command.Add(WritesCommands.Security());
command.Add(EmbeddedWorker.Create());
command.Add(JournalCluster.Throughput());
command.Add(JournalCluster.Replay());
command.Add(JournalNode.Create());
command.Add(ImportCommand.Create());
command.Add(PlannerCommand.Create());
command.Add(HttpCommand.Create());
command.Add(RestartCommand.Create());
command.Add(OrleansCommand.Create());
command.Add(CounterNodeCommand.Create());
command.Add(GroupsCommand.Create());
command.Add(GroupsNode.Create());
command.Add(PlacementCommand.Create());
command.Add(PlacedNode.Create());
command.Add(MemoryCommand.Create());
command.Add(StateCommand.Create());
command.Add(RatesCommand.Create());
command.Add(StateNode.Command());
command.Add(EnginesCommand.Create());
command.Add(EngineWorker.Create());
command.Add(RowsCommands.Top());
command.Add(RowsCommands.Writes());
command.Add(RowsCommands.List());
command.Add(RowsNode.Create());
return await command.Parse(args).InvokeAsync(new InvocationConfiguration
{
    ProcessTerminationTimeout = TimeSpan.FromSeconds(30),
});
