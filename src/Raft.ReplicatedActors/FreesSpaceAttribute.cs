namespace Raft.ReplicatedActors;

/// <summary>
/// Marks a command, or its handler, that deletes its actor or shrinks the state. A group accepts it even while it refuses all
/// other commands, because its state exceeds <c>raft.max-state-bytes</c> or its disks are full.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Method, Inherited = false)]
public sealed class FreesSpaceAttribute : Attribute;
