using Raft.Simulation.Clusters;
using Raft.Simulation.Faults;
using Raft.Simulation.Traces;
using Xunit;

namespace Raft.Simulation.Tests.Runs;

/// <summary>The targeted search aims its faults, and stays within the options.</summary>
public sealed class TargetedSearchTests
{
    private static readonly SimulationOptions Options = new() { Faults = FaultOptions.All, Search = SearchStrategy.Targeted };

    [Fact]
    public void All_faults_are_every_kind_with_rollbacks_and_they_wait_for_every_trigger()
    {
        var faults = Plans(Options).SelectMany(plan => plan.Faults).ToArray();

        Assert.Empty(Enum.GetValues<FaultKind>().Except(faults.Select(fault => fault.Kind)));
        Assert.Empty(Enum.GetValues<Trigger>().Except(faults.Select(fault => fault.Aim).OfType<Aim>().Select(a => a.Trigger)));
    }

    [Fact]
    public void A_kind_that_the_options_lack_never_happens() =>
        Assert.Equal(
            [FaultKind.Pause],
            Plans(Options with { Faults = new FaultOptions { Pause = 0.03 } })
                .SelectMany(plan => plan.Faults).Select(fault => fault.Kind).Distinct());

    [Fact]
    public void Runs_have_all_sizes_up_to_those_of_the_options()
    {
        var drawn = Plans(Options).Select(plan => plan.Options).ToArray();

        Assert.Equal([3, 4, 5], drawn.Select(options => options.Nodes).Distinct().Order());
        Assert.Equal([8, 15, 30, 60], drawn.Select(options => options.Duration.TotalSeconds).Distinct().Order());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void An_aimed_fault_hits_the_node_that_it_waited_for(int seed)
    {
        var options = new SimulationOptions { Nodes = 3, Duration = TimeSpan.FromSeconds(4), DrawLimits = false };
        var crash = new Fault(FaultKind.Crash, TimeSpan.Zero, TimeSpan.FromMinutes(1), [0], Strength: 0)
        {
            Aim = new Aim(Trigger.IsElected, TimeSpan.Zero),
        };

        var run = new SimulationRun(RunPlan.Of(options, seed) with { Faults = [crash] }).Run();

        Assert.Equal((null, 1, 2), (run.Violation, run.Faults[FaultKind.Crash], run.Elections));
        Assert.Equal("after 0.000 s, when a node is elected: crash of it for 60.000 s, after 0 steps", crash.ToString());
    }

    [Fact]
    public void A_seed_gives_the_same_run_again_and_its_diagram_has_the_faults_that_happened()
    {
        var plan = RunPlan.Of(Options with { Duration = TimeSpan.FromSeconds(8) }, 1);

        var run = new SimulationRun(plan).Run();
        var trace = new SimulationRun(plan, new TraceRecorder()).RunTraced("title", "command");

        Assert.Null(run.Violation);
        Assert.Equal(run.TraceHash, new SimulationRun(plan).Run().TraceHash);
        Assert.Equal(run.Faults.Values.Sum(), trace.Events.OfType<FaultLasted>().Count());
    }

    private static IEnumerable<RunPlan> Plans(SimulationOptions options) =>
        Enumerable.Range(1, 100).Select(seed => RunPlan.Of(options, seed));
}
