using System.Text.Json;
using Raft.Actors.StateMachines;
using Raft.Simulation;
using Raft.Simulation.Faults;
using Raft.Simulation.Workloads;
using Xunit;

namespace RaftApp.Tests;

/// <summary>Runs the stock through crashes, partitions and failing disks. The same seed always gives the same run.</summary>
public sealed class SimulationTests
{
    [Fact]
    public void No_fault_lets_the_stock_fall_below_zero()
    {
        var options = new SimulationOptions { Faults = FaultOptions.All, Workload = () => new Customers() };

        var report = new Simulator(options).Run(new SeedRange(1, 5));

        Assert.All(report.Failures, run => Assert.Fail($"seed {run.Seed}: {run.Violation}"));
    }

    private sealed class Customers : Workload
    {
        public override IStateMachine CreateStateMachine() => new Stock();

        public override Request NextRequest(int client, Random random)
        {
            var command = new ChangeStock($"item{random.Next(3)}", random.Next(-5, 5));
            return new Request(RequestType.Command, JsonSerializer.SerializeToUtf8Bytes(command), $"{command}");
        }

        public override string? Examine(IStateMachine machine) =>
            ((Stock)machine).State.Values.Any(count => count < 0) ? "an item is oversold" : null;
    }
}
