namespace Raft.ReplicatedActors;

/// <summary>
/// Marks a field or property of an actor that is no part of its state, such as a cache. It starts afresh whenever the actor is
/// created again: after it was idle, on a new leader, and for queries. A command that throws does not undo its changes to the
/// field, but resets it if it had also changed the state.
/// </summary>
[AttributeUsage(AttributeTargets.Field | AttributeTargets.Property)]
public sealed class NotStoredAttribute : Attribute;
