using Raft.Simulation.Backups;
using Xunit;

namespace Raft.Simulation.Tests.Runs;

/// <summary>Backups of all groups under load and under all faults.</summary>
public sealed class BackupSimulationTests
{
    [Fact, Trait(Lane.Name, Lane.CI)]
    public void Each_backup_is_restored_with_whole_payments_in_the_same_way_each_time()
    {
        var simulator = new Simulator(
            Payments.Simulation.ToOptions() with { Nodes = 3, Groups = 2, Duration = TimeSpan.FromSeconds(5) });

        var (run, again) = (simulator.Run(1), simulator.Run(1));

        Assert.Null(run.Violation);
        Assert.True(run.Checks[PaymentAudit.Whole] > 0);
        Assert.Equal(run.TraceHash, again.TraceHash);
    }
}
