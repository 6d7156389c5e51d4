using Raft.Simulation;
using Raft.Simulation.Workloads;

namespace Raft.Host.Commands.Testing;

/// <summary>A failed run.</summary>
/// <param name="Run">The result of the run.</param>
/// <param name="Command">The command that repeats it.</param>
/// <param name="Investigation">The smallest run that fails the same way; null if the failure was not investigated.</param>
/// <param name="Page">The page that shows it; null if there is none.</param>
internal sealed record SimulateFailure(
    RunResult Run, string Command, Investigation? Investigation = null, string? Page = null)
{
    /// <summary>The violated property.</summary>
    public Violation Violation => Run.Violation!;
}
