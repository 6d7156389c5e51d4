using System.Diagnostics;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>A simulation gives itself the runtime settings of a batch computation.</summary>
public sealed class SimulationRuntimeTests
{
    [Fact]
    public async Task A_simulation_restarts_in_its_own_process_with_a_larger_allocation_budget()
    {
        if (!OperatingSystem.IsLinux()) return;
        var id = 0;
        var run = RaftProcess.StartAsync("?", ["simulate", "--seeds", "1..1000000000"], began: started => id = started);

        await Eventually.TrueAsync(async () =>
        {
            Assert.False(run.IsCompleted);
            return (await File.ReadAllTextAsync($"/proc/{id}/environ")).Split('\0').Contains("DOTNET_GCgen0size=0x4000000");
        });

        using var simulation = Process.GetProcessById(id);
        simulation.Kill();
        await Assert.ThrowsAsync<InvalidOperationException>(() => run);
    }
}
