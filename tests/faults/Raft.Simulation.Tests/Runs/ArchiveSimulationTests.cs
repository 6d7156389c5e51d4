using Raft.Simulation.Archiving;
using Raft.Simulation.Backups;
using Xunit;

namespace Raft.Simulation.Tests.Runs;

/// <summary>Automatic backups under load, under all faults, and with a faulty store.</summary>
public sealed class ArchiveSimulationTests
{
    [Fact, Trait(Lane.Name, Lane.CI)]
    public void Each_point_of_the_archive_restores_in_the_same_way_each_time()
    {
        var simulator = new Simulator(
            Payments.Archived.ToOptions() with { Nodes = 3, Groups = 2, Duration = TimeSpan.FromSeconds(5) });

        var (run, again) = (simulator.Run(1), simulator.Run(1));

        Assert.Null(run.Violation);
        Assert.True(run.Checks[ArchiveChecks.Restores] > 0);
        Assert.True(run.Checks[PaymentAudit.Whole] > 0);
        Assert.Equal(run.TraceHash, again.TraceHash);
    }
}
