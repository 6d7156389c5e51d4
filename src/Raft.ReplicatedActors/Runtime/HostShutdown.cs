namespace Raft.ReplicatedActors.Runtime;

/// <summary>A service by which a host says how long its shutdown may take.</summary>
/// <param name="Timeout">The time.</param>
internal sealed record HostShutdown(TimeSpan Timeout);
