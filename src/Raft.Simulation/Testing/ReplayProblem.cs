namespace Raft.Simulation.Testing;

/// <summary>An exported workflow that the build under test can't continue: see <see cref="ActorSimulation.Replay"/>.</summary>
/// <param name="Workflow">The stored name of its class.</param>
/// <param name="Id">Its id.</param>
/// <param name="Reason">Why, as sentences.</param>
/// <param name="IsPausedAlready">Whether it was paused at the export, so that this build only fails to resume it.</param>
public sealed record ReplayProblem(string Workflow, string Id, string Reason, bool IsPausedAlready);
