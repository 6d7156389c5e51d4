using Raft.Simulation.Engine;
using Raft.Simulation.Faults;
using Raft.Simulation.Workloads;
using Xunit;

namespace Raft.Simulation.Tests.Runs;

/// <summary>The requested faults happen, and no others.</summary>
public sealed class FaultTests
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(20);

    public static TheoryData<FaultKind> Kinds => [.. Enum.GetValues<FaultKind>()];

    private static IEnumerable<FaultKind> KindsOfAll => Enum.GetValues<FaultKind>().Except([FaultKind.RolledBackJournal]);

    /// <summary>The first seeds draw neither a bridge nor a one-way partition.</summary>
    [Theory, Trait(Lane.Name, Lane.Soak)]
    [MemberData(nameof(Kinds))]
    public void A_fault_alone_is_survived_and_no_other_happens(FaultKind kind) =>
        RunAlone(kind, new SeedRange(1, kind is FaultKind.Bridge or FaultKind.OneWayPartition ? 6 : 2));

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait(Lane.Name, Lane.Soak)]
    public void That_holds_for_more_seeds(FaultKind kind) => RunAlone(kind, new SeedRange(1, 6));

    [Fact]
    public void Without_faults_there_is_one_election_and_every_operation_is_done()
    {
        var run = new Simulator(new SimulationOptions { Duration = Duration, DrawLimits = false }).Run(3);

        Assert.Null(run.Violation);
        Assert.Empty(run.Faults);
        Assert.Equal(1, run.Elections);
        Assert.InRange(run.Operations, 100, 1000);
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public void With_all_faults_every_kind_happens_and_every_property_is_examined()
    {
        var options = new SimulationOptions { Faults = FaultOptions.All, Duration = TimeSpan.FromSeconds(60) };
        var bootstrapped = new Simulator(options with { BootstrapExpect = 3 }).Run(new SeedRange(1, 3));
        var peace = new Simulator(options with { Faults = FaultOptions.None }).Run(1);
        var jobs = new Simulator(options with { Workload = () => new JobsWorkload() }).Run(new SeedRange(1, 3));
        var kinds = KindsOfAll.ToHashSet();
        var checks = peace.Checks.Keys.Where(name => bootstrapped.Checks[name] + peace.Checks[name] + jobs.Checks[name] == 0)
            .ToHashSet();

        for (var seed = 1; seed <= 40 && kinds.Count + checks.Count > 0; seed++)
        {
            var run = new Simulator(options).Run(new SeedRange(seed, seed));
            Assert.Empty(run.Failures);
            kinds.ExceptWith(run.Faults.Keys);
            checks.RemoveWhere(name => run.Checks[name] > 0);
        }

        Assert.Empty(bootstrapped.Failures.Concat(jobs.Failures));
        Assert.Null(peace.Violation);
        Assert.Empty(kinds);
        Assert.Empty(checks);
    }

    [Fact]
    public void Every_fault_ends_with_the_run_at_the_latest()
    {
        for (var seed = 1; seed <= 50; seed++)
        {
            var faults = FaultSchedule.Draw(FaultOptions.All, new SeededRandom(seed, "faults"), 5, Duration);
            Assert.All(faults, fault => Assert.InRange(fault.End, fault.At, Duration));
        }
    }

    [Theory]
    [InlineData("network", FaultKind.Loss, FaultKind.Crash)]
    [InlineData("crash", FaultKind.CrashAll, FaultKind.Loss)]
    [InlineData("disk", FaultKind.StalledDisk, FaultKind.Crash)]
    [InlineData("clock", FaultKind.ClockDrift, FaultKind.SlowDisk)]
    [InlineData("operator", FaultKind.LeadershipTransfer, FaultKind.Crash)]
    [InlineData("members", FaultKind.MemberChange, FaultKind.LeadershipTransfer)]
    [InlineData("rollback", FaultKind.RolledBackJournal, FaultKind.TruncatedJournal)]
    [InlineData("all", FaultKind.TruncatedJournal, FaultKind.RolledBackJournal)]
    [InlineData("clock, disk", FaultKind.DamagedJournal, FaultKind.Pause)]
    public void A_list_of_names_asks_for_these_kinds_alone(string text, FaultKind asked, FaultKind notAsked)
    {
        var options = FaultOptions.Parse(text);

        Assert.True(options[asked] > 0);
        Assert.Equal(0, options[notAsked]);
    }

    [Fact]
    public void All_means_every_kind_but_rollbacks_and_none_means_no_kind()
    {
        Assert.All(KindsOfAll, kind => Assert.True(FaultOptions.Parse("all")[kind] > 0));
        Assert.All(Enum.GetValues<FaultKind>(), kind => Assert.Equal(0, FaultOptions.Parse("none")[kind]));
    }

    [Theory]
    [InlineData("")]
    [InlineData("earthquake")]
    [InlineData("network,earthquake")]
    [InlineData("network,,disk")]
    public void An_unknown_name_is_refused_with_the_names_that_there_are(string text)
    {
        var refusal = Assert.Throws<FormatException>(() => FaultOptions.Parse(text));

        Assert.Contains("network, crash, disk, clock, operator, members and rollback", refusal.Message, StringComparison.Ordinal);
    }

    private static void RunAlone(FaultKind kind, SeedRange seeds)
    {
        var report = new Simulator(new SimulationOptions { Faults = Only(kind), Duration = Duration, Nodes = 3 }).Run(seeds);

        Assert.Empty(report.Failures);
        Assert.Equal([kind], report.Faults.Keys);
        Assert.True(report.Committed > 20, $"Only {report.Committed} entries were committed.");
    }

    private static FaultOptions Only(FaultKind kind) => kind switch
    {
        FaultKind.Loss => new() { Loss = 0.3 },
        FaultKind.Duplication => new() { Duplication = 0.3 },
        FaultKind.Delay => new() { Delay = 0.3 },
        FaultKind.Reordering => new() { Reordering = 0.3 },
        FaultKind.Partition => new() { Partition = 0.3 },
        FaultKind.OneWayPartition => new() { OneWayPartition = 0.3 },
        FaultKind.Bridge => new() { Bridge = 0.3 },
        FaultKind.Flapping => new() { Flapping = 0.3 },
        FaultKind.SlowLink => new() { SlowLink = 0.3 },
        FaultKind.Crash => new() { Crash = 0.3 },
        FaultKind.CrashAll => new() { CrashAll = 0.3 },
        FaultKind.Pause => new() { Pause = 0.3 },
        FaultKind.SlowStateMachine => new() { SlowStateMachine = 0.3 },
        FaultKind.SlowDisk => new() { SlowDisk = 0.3 },
        FaultKind.StalledDisk => new() { StalledDisk = 0.3 },
        FaultKind.FailingWrites => new() { FailingWrites = 0.3 },
        FaultKind.RejectedWrites => new() { RejectedWrites = 0.3 },
        FaultKind.FalseFailures => new() { FalseFailures = 0.3 },
        FaultKind.FullDisk => new() { FullDisk = 0.3 },
        FaultKind.UnreadableJournal => new() { UnreadableJournal = 0.3 },
        FaultKind.DamagedJournal => new() { DamagedJournal = 0.3 },
        FaultKind.BlankDisk => new() { BlankDisk = 0.3 },
        FaultKind.TruncatedJournal => new() { TruncatedJournal = 0.3 },
        FaultKind.RolledBackJournal => new() { RolledBackJournal = 0.3 },
        FaultKind.ClockDrift => new() { ClockDrift = 0.3 },
        FaultKind.ClockJump => new() { ClockJump = 0.3 },
        FaultKind.LeadershipTransfer => new() { LeadershipTransfer = 0.3 },
        FaultKind.MemberChange => new() { MemberChange = 0.3 },
        _ => new() { ClonedNode = 0.3 },
    };
}
