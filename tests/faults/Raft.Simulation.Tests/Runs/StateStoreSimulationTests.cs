using System.Text;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.Simulation.Faults;
using Raft.Simulation.Workloads;
using Xunit;

namespace Raft.Simulation.Tests.Runs;

public sealed class StateStoreSimulationTests
{
    private static readonly SimulationOptions Options = new()
    {
        Nodes = 3,
        Duration = TimeSpan.FromSeconds(8),
        Faults = FaultOptions.All,
        HasStateStores = true,
    };

    [Fact]
    public void State_stores_follow_the_log_under_all_faults_and_a_run_repeats_itself()
    {
        var simulator = new Simulator(Options);

        var run = simulator.Run(seed: 1);

        Assert.Null(run.Violation);
        Assert.True(run.Checks["state stores follow the log"] > 0);
        Assert.Equal(run.TraceHash, simulator.Run(seed: 1).TraceHash);
    }

    [Fact]
    public void A_users_state_machine_has_the_same_table_on_every_node()
    {
        var run = new Simulator(Options with { Workload = () => new QueueWorkload() }).Run(seed: 1);

        Assert.Null(run.Violation);
        Assert.True(run.Checks["state stores follow the log"] > 0);
    }

    private sealed class QueueWorkload : Workload
    {
        public override IStateMachine CreateStateMachine() => new Jobs();

        public override Request NextRequest(int client, Random random) => random.Next(3) == 0
            ? new(RequestType.Command, ReadOnlyMemory<byte>.Empty, "take")
            : new(RequestType.Command, Encoding.UTF8.GetBytes($"{random.Next(1000):D3}"), "add");
    }

    private sealed class Jobs : StoredStateMachine
    {
        public override ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
        {
            if (!command.IsEmpty) Table.Set(Encoding.UTF8.GetString(command.Span), command.Span);
            else if (Table.Scan().FirstOrDefault().Key is { } first) Table.Remove(first);
            return Query(default);
        }

        public override ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => BitConverter.GetBytes(Table.Count);
    }
}
