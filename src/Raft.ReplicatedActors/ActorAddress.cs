namespace Raft.ReplicatedActors;

/// <summary>Identifies an actor.</summary>
/// <param name="Kind">The stored name of its class.</param>
/// <param name="Name">Its name.</param>
public sealed record ActorAddress(string Kind, string Name);
