using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Simulation.Faults;
using Raft.Simulation.Workloads;
using Xunit;

namespace Raft.Simulation.Tests.Runs;

public sealed class SeveralGroupsTests
{
    private static readonly SimulationOptions Options =
        new() { Nodes = 3, Groups = 3, Faults = FaultOptions.All, Duration = TimeSpan.FromSeconds(10) };

    [Fact]
    public void A_seed_repeats_its_run_and_no_group_starves()
    {
        var (first, second) = (new Simulator(Options).Run(seed: 3), new Simulator(Options).Run(seed: 3));

        Assert.Null(first.Violation);
        Assert.Equal(first.TraceHash, second.TraceHash);
        Assert.Equal(3, first.Checks["convergence"]);
        Assert.NotEqual(0, first.Checks["no group starves"]);
    }

    [Fact]
    public void A_violation_names_its_group()
    {
        var workloads = 0;
        var options = Options with { Workload = () => ++workloads == 2 ? new Broken() : new KeyValueWorkload() };

        var run = new Simulator(options).Run(seed: 1);

        Assert.StartsWith("in group g2, ", run.Violation!.Fact, StringComparison.Ordinal);
        Assert.Equal(1, run.FailedGroup);
    }

    [Fact]
    public void A_group_above_its_quota_in_which_nobody_deletes_has_recovered_when_it_refuses_writes()
    {
        var options = Options with
        {
            Nodes = 1,
            Groups = 2,
            Faults = FaultOptions.None,
            Duration = TimeSpan.FromSeconds(5),
            Settings = "raft.max-state-bytes = 1",
            Workload = () => new WithoutDeletions(),
        };

        var run = new Simulator(options).Run(seed: 1);

        Assert.Null(run.Violation);
        Assert.Equal(2, run.Checks["convergence"]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(33)]
    public void The_number_of_groups_has_limits(int groups) => Assert.Equal(
        $"{groups} groups can't be simulated. Use 1 to 32.",
        Assert.Throws<ArgumentException>(() => new Simulator(Options with { Groups = groups })).Message);

    private sealed class WithoutDeletions : Workload
    {
        private readonly KeyValueWorkload _inner = new();
        private readonly KeyValueStore _store = new();

        public override IStateMachine CreateStateMachine() => _inner.CreateStateMachine();

        public override Request NextRequest(int client, Random random) =>
            _inner.NextRequest(client, random) is var next
            && (next.Kind != RequestType.Command || _store.NeedsSpace(next.Payload))
                ? next
                : NextRequest(client, random);
    }

    private sealed class Broken : Workload
    {
        private readonly KeyValueWorkload _inner = new();

        public override IStateMachine CreateStateMachine() => _inner.CreateStateMachine();

        public override Request NextRequest(int client, Random random) => _inner.NextRequest(client, random);

        public override string Examine(IStateMachine machine) => "the state is wrong";
    }
}
