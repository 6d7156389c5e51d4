using Raft.Actors.StateMachines;
using Raft.Simulation;
using Raft.Simulation.Faults;
using Raft.Simulation.Scenarios;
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

    [Fact]
    public void A_leader_that_is_cut_off_does_not_sell_the_last_item_again()
    {
        using var cluster = new SimulatedCluster(options: new() { StateMachine = () => new Stock() }).Start();
        cluster.Elect("n1");
        cluster.Propose("n1", new ChangeStock("apples", 1)).ExpectDone();

        cluster.Isolate("n1");
        var lost = cluster.Propose("n1", new ChangeStock("apples", -1));
        cluster.Elect("n2");
        cluster.Propose("n2", new ChangeStock("apples", -1)).ExpectDone(new ChangeResult(Accepted: true, Count: 0));

        cluster.Heal();
        cluster.Heartbeat("n2");
        lost.ExpectUnknown();
        cluster.ReadStale("n1", new GetCount("apples")).ExpectDone(0);
    }

    private sealed class Customers : Workload
    {
        public override IStateMachine CreateStateMachine() => new Stock();

        public override Request NextRequest(int client, Random random) =>
            Request.Command(new ChangeStock($"item{random.Next(3)}", random.Next(-5, 5)));

        public override string? Examine(IStateMachine machine) =>
            ((Stock)machine).State.Values.Any(count => count < 0) ? "an item is oversold" : null;
    }
}
