namespace Raft.ReplicatedActors;

/// <summary>
/// Marks a field or property of an actor that is no part of its state, such as a cache. It starts afresh whenever the actor is
/// created again: after it was idle or failed, on a new leader, and for queries.
/// </summary>
[AttributeUsage(AttributeTargets.Field | AttributeTargets.Property)]
public sealed class NotStoredAttribute : Attribute;
