using Raft.Simulation;
using Raft.Simulation.Faults;
using Raft.Simulation.Histories;
using Raft.Simulation.Scenarios;
using Xunit;

namespace Raft.Docs.Tests.Samples.DocComments;

/// <summary>The simulator and its checkers.</summary>
internal static class SimulationExamples
{
    internal sealed class Counter : DeterministicModel<long, long, long>
    {
        public override long Initial => 0;

        public override long Apply(long state, long input, out long output) => output = state + input;
    }

    public static void CheckACounter()
    {
        var checker = new LinearizabilityChecker<long, long, long>(new Counter());
        var verdict = checker.Check(
        [
            new("c1", Input: 1, Output: 1, Invoked: 1, Returned: 3),
            new("c2", Input: 1, Output: 2, Invoked: 2, Returned: 4),
        ]);
    }

    public static void ChooseFaults()
    {
        var options = FaultOptions.Network with { Crash = 0.1 };
    }

    public static void RunSeeds()
    {
        var simulator = new Simulator(new SimulationOptions { Faults = FaultOptions.All });
        var report = simulator.Run(new SeedRange(1, 1000));
        Assert.All(report.Failures, run => Assert.Fail($"seed {run.Seed}: {run.Violation}"));
    }

    public static void RunAScenario()
    {
        using var cluster = new SimulatedCluster(nodes: 3, seed: 1).Start();
        cluster.Elect("n1");
        cluster.Isolate("n1");
        var lost = cluster.Propose("n1", "a");
        cluster.Elect("n2");
        cluster.Propose("n2", "b").ExpectDone();
        lost.ExpectUnderWay();
        cluster.Heal();
        cluster.Heartbeat("n2");
        cluster.ExpectLog("n1 n2 n3", "1 2 2:b");
        lost.ExpectUnknown();
    }
}
